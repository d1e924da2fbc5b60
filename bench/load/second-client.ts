// A real cluster never has a single client, and a member gives a lone one larger limits (server/extensions/load/scheduler.ts).
// So the rows at full speed run beside a second client, which makes one transaction a second.
import * as proto from "../../src/core/proto/index.ts";
import { callUnary, type GrpcConnection } from "../../src/io/grpc-client/index.ts";
import { dial } from "../floods/loops.ts";

const intervalMs = 1000;
const range = proto.makeRangeRequest({ key: Buffer.from("second-client/setting") });
const txn = proto.encodeTxnRequest(
  proto.makeTxnRequest({ success: [{ request: { case: "requestRange", value: range } }] }),
);

/** Returns no token if auth is off. Otherwise it is that of the user whom `enableAuth` adds. */
async function logIn(connection: GrpcConnection): Promise<{ token?: string }> {
  const request = proto.encodeAuthenticateRequest({ name: "load", password: "word" });
  try {
    const answer = await callUnary(
      connection,
      { path: "/etcdserverpb.Auth/Authenticate" },
      request,
    );
    return { token: proto.decodeAuthenticateResponse(answer).token };
  } catch (error) {
    if (String(error).includes("authentication is not enabled")) return {};
    throw error;
  }
}

/** Throws if its first call fails. Later ones may be refused by an overloaded server. */
export async function startSecondClient(endpoint: string): Promise<Disposable> {
  const connection = await dial(endpoint);
  const call = { path: "/etcdserverpb.KV/Txn", metadata: await logIn(connection) };
  await callUnary(connection, call, txn);
  const timer = setInterval(
    () => void callUnary(connection, call, txn).catch(() => {}),
    intervalMs,
  );
  return {
    [Symbol.dispose]: () => {
      clearInterval(timer);
      connection.close();
    },
  };
}
