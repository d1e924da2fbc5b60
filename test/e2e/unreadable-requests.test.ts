// Sends a malformed request to every method, with slow-request logging on. The caller must get etcd's
// error, and the member must keep serving.
import assert from "node:assert/strict";
import { test } from "node:test";
import { serviceDescriptors } from "../../src/core/proto/index.ts";
import { etcdctl } from "./command.ts";
import { type End, RawSession } from "./raw-call.ts";
import { bothKinds, type Kind, ServerProcess } from "./server-process.ts";

/** A field that declares 255 bytes and has none. */
const unreadable = Uint8Array.of(0x0a, 0xff, 0x01);
const everyCallIsSlow = ["--warning-unary-request-duration=1ns", "--warning-apply-duration=1ns"];

const methods = Object.values(serviceDescriptors)
  .flat()
  .map(({ path }) => path);

/** How each method ends the call, and whether the member still answers afterwards. */
async function endings(kind: Kind, flags: readonly string[]): Promise<Map<string, string>> {
  await using server = await ServerProcess.start({ kind, flags });
  const session = new RawSession(server.endpoint);
  const statuses = new Map<string, string>();
  for (const path of methods) {
    const end = await session.call(path, unreadable).ended;
    statuses.set(path, textOf(end));
  }
  session.close();
  const put = await etcdctl(server.endpoint, ["put", "a", "b"]);
  assert.equal(put.stdout, "OK\n", `${kind} serves on: ${put.stderr}`);
  return statuses;
}

/** The prefix of protobuf-go's messages varies by build. */
const textOf = ({ status, message }: End): string => `${status} ${message.replace(/proto:.*/, "")}`;

/** A transaction within a transaction, and so on. */
function nested(levels: number): Uint8Array {
  let inner: Uint8Array = new Uint8Array(0);
  const within = (tag: number): void => {
    const length: number[] = [];
    for (let rest = inner.length; length.length === 0 || rest > 0; rest >>>= 7) {
      length.push((rest & 0x7f) | (rest >= 0x80 ? 0x80 : 0));
    }
    inner = Buffer.concat([Uint8Array.of(tag, ...length), inner]);
  };
  for (let level = 0; level < levels; level++) {
    within(0x22);
    within(0x12);
  }
  return inner;
}

test("a transaction that nests too deep has too many operations, slow or not", async () => {
  for (const kind of bothKinds) {
    await using server = await ServerProcess.start({ kind, flags: everyCallIsSlow });
    const session = new RawSession(server.endpoint);
    const { message } = await session.call("KV/Txn", nested(3000)).ended;
    session.close();
    assert.equal(message, "etcdserver: too many operations in txn request", kind);
    assert.equal((await etcdctl(server.endpoint, ["put", "a", "b"])).stdout, "OK\n");
  }
});

test("an unreadable request is refused by its method, and the member serves on", async () => {
  const theirs = await endings("etcd", everyCallIsSlow);
  assert.deepEqual(await endings("quorate", everyCallIsSlow), theirs);
  assert.deepEqual(await endings("quorate", ["--log-level=debug"]), theirs);
  assert.ok(methods.length >= 45, `${methods.length} methods`);
});
