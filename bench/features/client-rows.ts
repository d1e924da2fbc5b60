// The built client against npm's etcd3. Both run in this process, and talk to Go's etcd.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { setTimeout as pause } from "node:timers/promises";
import { Etcd3 } from "etcd3";
import type * as Client from "../../src/client/index.ts";
import { costTo, type Group, repeat, type Row } from "./row.ts";
import { fill, keyOf, scripted, Shell, startServer, timeoutMs } from "./stage.ts";

interface Stage {
  readonly ours: Client.Etcd;
  readonly peer: Etcd3;
  readonly shell: Shell;
}

/** The client of the installed package. */
export const builtClient = (): typeof Client =>
  createRequire(`${process.env["PROJECT"]}/`)("quorate/client") as typeof Client;

/** Each side returns how many of the N things it has done. */
const both =
  (
    ours: (etcd: Client.Etcd, n: number) => Promise<number>,
    peer: (etcd: Etcd3, n: number) => Promise<number>,
  ): Row<Stage>["sample"] =>
  async (stage, side, n) => {
    // Neither side pays for the other's garbage, which V8 sweeps for a moment longer.
    globalThis.gc?.();
    await pause(50);
    return costTo(process.pid, async () =>
      assert.equal(await (side === "ours" ? ours(stage.ours, n) : peer(stage.peer, n)), n),
    );
  };

/** Counts the calls that return something. */
async function count(n: number, call: (key: string) => Promise<unknown>, atOnce?: number) {
  let done = 0;
  const counted = async (at: number): Promise<void> => {
    if (await call(keyOf("keys/", at))) done++;
  };
  await repeat(n, counted, atOnce);
  return done;
}

const imported = scripted({
  ours: `cd "$PROJECT"; node -p 'typeof require("quorate/client").connect'`,
  theirs: `cd "$PROJECT"; node -p 'typeof require("etcd3").Etcd3'`,
  check: "grep function out",
});
const calls = { small: 100, large: 1000 };

export const client: Group<Stage> = {
  name: "client",
  title: "The client for Node",
  peer: "etcd3",
  sizes: { small: 1000, large: 50_000 },
  warmUps: { small: 2, large: 1 },
  async start(n, owner) {
    const { etcd, endpoint } = await startServer("etcd", owner);
    await fill(etcd, "keys/", n);
    const grpcOptions = { "grpc.max_receive_message_length": -1 };
    return {
      ours: owner.use(builtClient().connect({ endpoints: endpoint, timeoutMs })),
      peer: owner.adopt(new Etcd3({ hosts: endpoint, grpcOptions }), (each) => each.close()),
      shell: owner.use(new Shell(endpoint, n)),
    };
  },
  rows: [
    {
      name: "client-import",
      title: "a process that imports it",
      sizes: { small: 1 },
      sample: ({ shell }, side, n) => imported(shell, side, n),
    },
    {
      name: "client-list",
      title: "a list of N keys",
      sample: both(
        async (etcd) => (await etcd.list({ prefix: "keys/" }).all()).map(({ text }) => text).length,
        async (etcd) => Object.keys(await etcd.getAll().prefix("keys/").strings()).length,
      ),
    },
    {
      name: "client-watch",
      title: "a watch of N events",
      sample: both(
        async (etcd, n) => {
          let seen = 0;
          for await (const _ of etcd.watch({ prefix: "keys/" }, { revision: 1 }))
            if (++seen === n) break;
          return seen;
        },
        async (etcd, n) => {
          const watcher = etcd.watch().prefix("keys/").startRevision("1").watcher();
          let seen = 0;
          await new Promise((resolve, reject) => {
            watcher.on("put", () => ++seen === n && resolve(seen)).on("error", reject);
          });
          await watcher.cancel();
          return seen;
        },
      ),
    },
    {
      name: "client-get",
      title: "N gets",
      sizes: calls,
      sample: both(
        (etcd, n) => count(n, async (key) => (await etcd.get(key))?.text),
        (etcd, n) => count(n, (key) => etcd.get(key).string()),
      ),
    },
    {
      name: "client-put",
      title: "N puts",
      sizes: calls,
      sample: both(
        (etcd, n) => count(n, (key) => etcd.put(key, "value")),
        (etcd, n) => count(n, (key) => etcd.put(key).value("value").exec()),
      ),
    },
    {
      name: "client-lock",
      title: "N locks, one after another",
      sizes: { small: 10, large: 100 },
      sample: both(
        (etcd, n) => count(n, () => etcd.withLock("ours", () => true), 1),
        (etcd, n) => count(n, () => etcd.lock("peer").do(() => true), 1),
      ),
    },
  ],
};
