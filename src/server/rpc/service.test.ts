import assert from "node:assert/strict";
import { test } from "node:test";
import { Code, errors } from "../../core/errors/index.ts";
import * as proto from "../../core/proto/index.ts";
import type { ServerCall, Status } from "../../io/grpc/index.ts";
import type { ServerContext } from "./context.ts";
import { type Handlers, implement } from "./service.ts";

type Lock = Handlers<"v3lockpb.Lock">;

/** The errors in these tests are handled without a member. */
const context = {} as ServerContext;
const lock: Lock = {
  Lock: (call, { name }) => call.reply(proto.encodeLockResponse({ header: undefined, key: name })),
  Unlock: () => {
    throw errors.emptyKey();
  },
};

function answerOf(
  handlers: Lock,
  path: proto.MethodPath,
  request: Uint8Array,
): Uint8Array | Status {
  let answer: Uint8Array | Status | undefined;
  const take = (given: Uint8Array | Status): void => void (answer = given);
  const method = new Map(implement(context, "v3lockpb.Lock", handlers)).get(path);
  assert.ok(method?.kind === "unary");
  method.handle({ path, reply: take, end: take } as unknown as ServerCall, request);
  return answer!;
}

test("a handler gets the decoded request, and an exception or a malformed request sets the status", () => {
  const name = Uint8Array.of(1, 2);
  const request = proto.encodeLockRequest({ name, lease: 0n });
  const expected = proto.encodeLockResponse({ header: undefined, key: name });
  assert.deepEqual(answerOf(lock, "/v3lockpb.Lock/Lock", request), expected);
  assert.equal(answerOf(lock, "/v3lockpb.Lock/Unlock", new Uint8Array()), errors.emptyKey());
  const refusal = answerOf(lock, "/v3lockpb.Lock/Lock", request.subarray(0, 3)) as Status;
  assert.equal(refusal.code, Code.Internal);
});

test("only a handler that keeps its request gets a copy", () => {
  const kept: Uint8Array[] = [];
  const handle = (_: ServerCall, { name }: proto.LockRequest): void => void kept.push(name);
  const request = proto.encodeLockRequest({ name: Uint8Array.of(7), lease: 0n });
  answerOf({ ...lock, Lock: handle }, "/v3lockpb.Lock/Lock", request);
  answerOf({ ...lock, Lock: { keepsRequest: true, handle } }, "/v3lockpb.Lock/Lock", request);
  request.fill(0);
  assert.deepEqual(
    kept.map((name) => name[0]),
    [0, 7],
  );
});

/** Never called. The type check fails if any of these mistakes compiles. */
export function mistakes(cluster: Handlers<"etcdserverpb.Cluster">): unknown[] {
  const unlocked = proto.encodeUnlockResponse({ header: undefined });
  return [
    // @ts-expect-error There is no such service.
    implement(context, "v3lockpb.Locks", lock),
    // @ts-expect-error The service has no such method.
    implement(context, "v3lockpb.Lock", { ...lock, TryLock: lock.Lock }),
    // @ts-expect-error A method is missing.
    implement(context, "v3lockpb.Lock", { Lock: lock.Lock }),
    // @ts-expect-error An UnlockRequest has no name.
    { ...lock, Unlock: (_, { name }) => void name } satisfies Lock,
    // @ts-expect-error Lock answers with a LockResponse.
    { ...lock, Lock: (call) => call.reply(unlocked) } satisfies Lock,
    // @ts-expect-error The messages of these methods have the same fields, but other names.
    { ...cluster, MemberRemove: cluster.MemberPromote } satisfies typeof cluster,
    // @ts-expect-error A bidirectional stream needs a sink for its requests.
    implement(context, "etcdserverpb.Watch", { Watch: () => {} }),
    // @ts-expect-error These are the bytes of another message.
    proto.decodeLockResponse(unlocked),
  ];
}
