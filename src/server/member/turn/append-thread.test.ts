import assert from "node:assert/strict";
import { test } from "node:test";
import {
  EntryType,
  type Message,
  MessageType,
  newEntry,
  newMessage,
} from "../../../core/raft/index.ts";
import type { Synced } from "../../../io/host/index.ts";
import { AppendThread } from "./append-thread.ts";

type Arguments = ConstructorParameters<typeof AppendThread>;

/** An append thread whose disk completes one operation at each `sync`. */
function opened(): { thread: AppendThread; steps: string[]; sync: (error?: Error) => void } {
  const steps: string[] = [];
  const waiting: Synced[] = [];
  const begin = (step: string, done: Synced): void => {
    steps.push(step);
    waiting.push(done);
  };
  const deps = {
    raft: { hasReady: () => false },
    storage: { append: () => {} },
    saveSnapshot: (_snapshot: unknown, done: Synced) => begin("save the snapshot", done),
    wal: {
      save: (state: object | undefined, entries: readonly unknown[], done: Synced) =>
        begin(`save ${entries.length} entries, ${Object.values(state ?? {}).join("/")}`, done),
      sync: (done: Synced) => begin("sync", done),
    },
  };
  const loop = {
    state: { isStopped: false, isLeader: false, turn: () => {} },
    terms: { begin: () => true, saved: () => {} },
    applying: { whenIdle: (run: () => void) => run() },
    install: () => steps.push("install"),
    deliver: () => steps.push("answer"),
    fail: (error: Error) => steps.push(`fail: ${error.message}`),
    orFail: (run: () => void) => run(),
  };
  const thread = new AppendThread(deps as unknown as Arguments[0], loop as unknown as Arguments[1]);
  return { thread, steps, sync: (error) => waiting.shift()!(error) };
}

const append = (fields: Partial<Message>): Message => ({
  ...newMessage(MessageType.MsgStorageAppend, 1n),
  ...fields,
});
const snapshot = { data: new Uint8Array(0), metadata: { confState: undefined, index: 9, term: 2 } };
const entries = [newEntry(EntryType.EntryNormal, new Uint8Array(0))];

test("a vote is saved before its response is sent, even if nothing has been committed yet", () => {
  const { thread, steps, sync } = opened();
  thread.append(append({ term: 2, vote: 3n }));
  assert.deepEqual(steps, ["save 0 entries, 2/3/0"]);
  sync();
  assert.equal(steps.at(-1), "answer");
});

test("entries without a new hard state leave the saved one alone", () => {
  const { thread, steps } = opened();
  thread.append(append({ entries }));
  assert.deepEqual(steps, ["save 1 entries, "]);
});

test("a snapshot is saved, synced and installed before its response, and later entries wait for it", () => {
  const { thread, steps, sync } = opened();
  thread.append(append({ term: 2, commit: 9, snapshot }));
  thread.append(append({ entries }));
  for (let operation = 0; operation < 3; operation++) sync();
  assert.deepEqual(steps, [
    "save the snapshot",
    "save 0 entries, 2/0/9",
    "sync",
    "install",
    "answer",
    "save 1 entries, ",
  ]);
});

test("a snapshot that cannot be saved stops the member", () => {
  const { thread, steps, sync } = opened();
  thread.append(append({ term: 2, commit: 9, snapshot }));
  sync(new Error("EIO"));
  assert.deepEqual(steps, ["save the snapshot", "fail: EIO"]);
});
