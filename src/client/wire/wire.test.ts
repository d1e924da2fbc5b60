import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { type TestContext, test } from "node:test";
import { Code, errors } from "../../core/errors/index.ts";
import * as proto from "../../core/proto/index.ts";
import { GrpcServer, type MethodHandler, type ServerCall } from "../../io/grpc/index.ts";
import { nodeClock } from "../../io/host/node/index.ts";
import {
  type AttemptFailure,
  CallError,
  type ClientHost,
  methods,
  Wire,
  type WireOptions,
} from "./index.ts";
import { attemptsMax } from "./retry.ts";

type Handle = (call: ServerCall, request: Uint8Array) => void;

const ok = { code: Code.OK, message: "" };
const key = Buffer.from("a");
const answer = proto.encodeRangeResponse(proto.makeRangeResponse({ count: 1 }));

/** Starts a server with the given handlers. */
async function serve(t: TestContext, handlers: Record<string, Handle>): Promise<string> {
  const unary = Object.entries(handlers).map(([path, handle]): [string, MethodHandler] => [
    path,
    { kind: "unary", handle },
  ]);
  const renew: MethodHandler = {
    kind: "stream",
    open: (call) => ({
      message: (bytes) => {
        const renewed = proto.makeLeaseKeepAliveResponse(proto.decodeLeaseKeepAliveRequest(bytes));
        call.send(proto.encodeLeaseKeepAliveResponse(renewed));
      },
      halfClose: () => call.end(ok),
    }),
  };
  const all = new Map([...unary, [methods.leaseKeepAlive.path, renew]]);
  const grpc = new GrpcServer({ methods: all, maxReceiveBytes: 1 << 22, clock: nodeClock });
  const server = createServer((socket) =>
    grpc.accept(socket, { address: "", commonName: undefined }),
  );
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => {
    grpc.close();
    server.close();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function wireTo(t: TestContext, endpoints: string[], options: Partial<WireOptions> = {}) {
  const failures: AttemptFailure[] = [];
  const onAttemptFailed = (one: AttemptFailure): void => void failures.push(one);
  const wire = new Wire({ endpoints, onAttemptFailed, ...options });
  t.after(() => wire.close());
  return { wire, failures };
}

/** Returns a handler that fails with each of these statuses in turn, and then succeeds. */
function failing(...faults: { code: number; message: string }[]): Handle {
  return (call) => {
    const fault = faults.shift();
    if (fault === undefined) call.reply(answer);
    else call.end(fault);
  };
}

test("every method in the table has the kind that the .proto files declare", () => {
  const all = Object.values({ ...proto.serviceDescriptors, ...proto.ownServiceDescriptors }).flat();
  const kinds = new Map<string, string>();
  for (const { path, requestStream, responseStream } of all)
    kinds.set(path, requestStream ? "manyToMany" : responseStream ? "oneToMany" : "unary");
  for (const { path, kind } of Object.values(methods)) assert.equal(kind, kinds.get(path), path);
});

test("a read is retried while no member can serve it, but a write is not", async (t) => {
  const [noLeader, stopped] = [errors.noLeader(), errors.stopped()];
  const endpoint = await serve(t, {
    [methods.range.path]: failing(noLeader, stopped),
    [methods.put.path]: failing(noLeader),
  });
  const { wire, failures } = wireTo(t, [endpoint]);
  assert.equal((await wire.call(methods.range, { key })).count, 1);
  assert.deepEqual(
    failures.map(({ attempt, message }) => [attempt, message]),
    [
      [0, noLeader.message],
      [1, stopped.message],
    ],
  );
  await assert.rejects(wire.call(methods.put, { key }), (error: CallError) => {
    assert.ok(error instanceof CallError);
    assert.deepEqual([error.code, error.message], [Code.Unavailable, noLeader.message]);
    assert.deepEqual([error.isRetryable, error.endpoint], [false, endpoint]);
    assert.match(error.stack ?? "", /wire\.test\.ts/);
    return true;
  });
});

test("a write that the server has canceled is not retried, but a read is", async (t) => {
  const canceled = { code: Code.Canceled, message: "context canceled" };
  const endpoint = await serve(t, {
    [methods.range.path]: failing(canceled),
    [methods.put.path]: failing(canceled),
  });
  const { wire } = wireTo(t, [endpoint]);
  assert.equal((await wire.call(methods.range, { key })).count, 1);
  await assert.rejects(wire.call(methods.put, { key }), canceled);
});

test("a write waits for a connection, and goes out once there is one", async (t) => {
  let puts = 0;
  const endpoint = await serve(t, {
    [methods.put.path]: (call) => {
      puts++;
      call.reply(answer);
    },
  });
  const { wire } = wireTo(t, ["127.0.0.1:1"]);
  const put = wire.call(methods.put, { key });
  setTimeout(() => wire.setEndpoints([endpoint]), 30);
  await put;
  assert.equal(puts, 1);
});

test("a call to unreachable members fails at its timeout, and reports why", async (t) => {
  const timers: (() => void)[] = [];
  const refused = Object.assign(new Error("refused"), {
    code: "ECONNREFUSED",
    address: "127.0.0.1",
    port: 1,
  });
  const host: ClientHost = {
    nowMs: () => 0,
    random: () => 0,
    after: (_ms, fn) => {
      timers.push(fn);
      return () => {};
    },
    dial: () => Promise.reject(refused),
  };
  const { wire, failures } = wireTo(t, ["127.0.0.1:1"], { host });
  const call = wire.call(methods.range, { key }, { timeoutMs: 50 });
  await new Promise(setImmediate);
  // The first timer is the call's timeout. The others are for further attempts.
  timers[0]?.();
  await assert.rejects(call, { code: Code.DeadlineExceeded, message: "context deadline exceeded" });
  const why = "dial tcp 127.0.0.1:1: connect: connection refused";
  const text = `latest balancer error: connection error: desc = "transport: Error while dialing: ${why}"`;
  assert.deepEqual(failures, [
    {
      path: methods.range.path,
      attempt: 0,
      endpoint: undefined,
      code: 4,
      message: text,
    },
  ]);
});

test("many calls log in once, and again when the token is not known any more", async (t) => {
  let logins = 0;
  const tokens: (string | undefined)[] = [];
  const endpoint = await serve(t, {
    [methods.authenticate.path]: (call, request) => {
      const { name, password } = proto.decodeAuthenticateRequest(request);
      assert.deepEqual([name, password, call.metadata.get("token")], ["root", "x", undefined]);
      const token = `token-${++logins}`;
      call.reply(proto.encodeAuthenticateResponse(proto.makeAuthenticateResponse({ token })));
    },
    [methods.put.path]: (call) => {
      tokens.push(call.metadata.get("token"));
      if (tokens.length <= 2 || tokens.length === 3) call.reply(answer);
      else if (tokens.length === 4) call.end(errors.invalidAuthToken());
      else call.reply(answer);
    },
  });
  const { wire } = wireTo(t, [endpoint], { username: "root", password: "x" });
  await Promise.all([1, 2, 3].map(() => wire.call(methods.put, { key })));
  await wire.call(methods.put, { key });
  assert.deepEqual(tokens, ["token-1", "token-1", "token-1", "token-1", "token-2"]);
  assert.equal(logins, 2);
});

test("a token that is refused at the last attempt is renewed, but not for ever", async (t) => {
  const outage = { code: Code.Unavailable, message: "connection refused" };
  const stale = errors.invalidAuthToken();
  const token = proto.encodeAuthenticateResponse(proto.makeAuthenticateResponse({ token: "t" }));
  const read = async (...faults: Parameters<typeof failing>): Promise<unknown> => {
    const endpoint = await serve(t, {
      [methods.authenticate.path]: (call) => call.reply(token),
      [methods.range.path]: failing(...faults),
    });
    return wireTo(t, [endpoint], { username: "root", password: "x" }).wire.call(methods.range, {});
  };
  // Refused tokens use up attempts without a pause.
  const before = Array.from({ length: attemptsMax - 2 }, () => stale);
  await read(...before, outage, stale);
  await assert.rejects(read(...before, outage, stale, stale), { message: stale.message });
});

test("an abort cancels a call in any state, and its reason becomes the error's cause", async (t) => {
  const endpoint = await serve(t, { [methods.put.path]: () => {} });
  for (const endpoints of [[endpoint], ["127.0.0.1:1"]]) {
    const { wire } = wireTo(t, endpoints);
    const abort = new AbortController();
    const call = wire.call(methods.put, { key }, { signal: abort.signal });
    const reason = new Error("enough");
    setTimeout(() => abort.abort(reason), 20);
    await assert.rejects(call, { code: Code.Canceled, cause: reason });
    const late = wire.call(methods.put, { key }, { signal: abort.signal });
    await assert.rejects(late, { code: Code.Canceled });
  }
});

test("a request above the limit is not sent", async (t) => {
  const { wire } = wireTo(t, ["127.0.0.1:1"], { sendBytesMax: 100 });
  const put = wire.call(methods.put, { key, value: new Uint8Array(100) });
  const message = "trying to send message larger than max (105 vs. 100)";
  await assert.rejects(put, { code: Code.ResourceExhausted, message });
});

test("closing fails the waiting calls, and later calls fail at once", async (t) => {
  const { wire } = wireTo(t, ["127.0.0.1:1"]);
  const waits = wire.call(methods.put, { key });
  wire.close();
  const closing = { code: Code.Canceled, message: "grpc: the client connection is closing" };
  await assert.rejects(waits, closing);
  await assert.rejects(wire.call(methods.put, { key }), closing);
});

test("a stream yields its responses in order, and leaving the loop ends the call", async (t) => {
  const { wire } = wireTo(t, [await serve(t, {})]);
  const stream = wire.stream(methods.leaseKeepAlive);
  for (const ID of [1n, 2n, 3n]) stream.send({ ID });
  const heard: bigint[] = [];
  for await (const { ID } of stream) {
    heard.push(ID);
    if (heard.length === 3) break;
  }
  assert.deepEqual(heard, [1n, 2n, 3n]);
  const ended = wire.stream(methods.leaseKeepAlive);
  ended.halfClose();
  for await (const _ of ended) assert.fail("nothing was asked");
});

test("an encrypted client learns no endpoint in plain text", async () => {
  const [given, plain, secure] = [
    "https://127.0.0.1:1",
    "http://127.0.0.1:2",
    "https://127.0.0.1:3",
  ];
  await using wire = new Wire({ endpoints: [given] });
  wire.learnEndpoints([plain]);
  assert.deepEqual(wire.endpoints, [given]);
  wire.learnEndpoints([plain, secure]);
  assert.deepEqual(wire.endpoints, [secure]);
  await using unencrypted = new Wire({ endpoints: ["127.0.0.1:1"] });
  unencrypted.learnEndpoints([plain]);
  assert.deepEqual(unencrypted.endpoints, [plain]);
});
