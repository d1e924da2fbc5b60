// Injects every error of the catalog at every request of the client's background work, in a simulated
// cluster. A run without errors lists the requests, so a new request or error is covered by itself.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimClientHost } from "../../sim/client/host.ts";
import { endpoints, startQuietWorld } from "../../sim/client/quiet-world.ts";
import { connect, type Namespace } from "../../src/client/index.ts";
import { type ClientHost, type Connection, methods } from "../../src/client/wire/index.ts";
import { errors, statusText } from "../../src/core/errors/index.ts";
import {
  encodeWatchResponse,
  makeWatchResponse,
  decodeWatchRequest,
} from "../../src/core/proto/index.ts";
import type {
  CallEvents,
  CallRequest,
  CallStatus,
  ClientCall,
} from "../../src/io/grpc-client/index.ts";

const catalog: [string, CallStatus][] = [
  ...Object.entries(errors).flatMap(([name, make]): [string, CallStatus][] =>
    make.length === 0 ? [[name, (make as () => CallStatus)()]] : [],
  ),
  ["an error of a later version", { code: 8, message: "slow down" }],
];

/** These end work that has not yet started. No error ends it later. */
const finalAtStart: ReadonlySet<string> = new Set([
  ..."authFailed noPasswordUser passwordTooLong permissionDenied invalidAuthToken userEmpty".split(
    " ",
  ),
  ..."emptyKey requestTooLarge leaseTTLTooLarge noSpace rangeStreamSortOrder rangeStreamRevisionFilters".split(
    " ",
  ),
]);

/** Counts a client's requests, and answers one of them with an error. */
class FaultyHost implements ClientHost {
  readonly requests: string[] = [];
  /** False while the scenario makes plain calls. */
  isArmed = true;
  hasInjected = false;
  readonly #host: SimClientHost;
  readonly #connections: Connection[] = [];
  readonly #fault:
    | { readonly at: number; readonly error: CallStatus; readonly cancels: boolean }
    | undefined;

  constructor(host: SimClientHost, fault?: { at: number; error: CallStatus; cancels: boolean }) {
    this.#host = host;
    this.#fault = fault;
  }

  nowMs = (): number => this.#host.nowMs();
  random = (): number => this.#host.random();
  after: ClientHost["after"] = (ms, fn) => this.#host.after(ms, fn);
  dial: ClientHost["dial"] = async (endpoint, signal) => {
    const connection = await this.#host.dial(endpoint, signal);
    const open = connection.open.bind(connection);
    connection.open = (request, events) => this.#open(open, request, events);
    this.#connections.push(connection);
    return connection;
  };

  cut(): void {
    for (const connection of this.#connections.splice(0)) connection.close();
  }

  #open(open: Connection["open"], request: CallRequest, events: CallEvents): ClientCall {
    const { path } = request;
    let injected: CallStatus | undefined;
    const call = open(request, { ...events, onEnd: (status) => events.onEnd(injected ?? status) });
    const isReplaced = (bytes: Uint8Array): boolean => {
      if (!this.isArmed || path === methods.memberList.path || path === methods.leaseRevoke.path)
        return false;
      const isWatch = path === methods.watch.path;
      if (isWatch && decodeWatchRequest(bytes).requestUnion?.case !== "createRequest") return false;
      if (this.requests.push(path) - 1 !== this.#fault?.at) return false;
      const { error, cancels } = this.#fault;
      this.hasInjected = true;
      this.after(1, () => {
        if (cancels && isWatch) {
          const refusal = {
            watchId: -1,
            created: true,
            canceled: true,
            cancelReason: statusText(error as never),
          };
          return events.onMessage(encodeWatchResponse(makeWatchResponse(refusal)));
        }
        injected = { code: error.code, message: error.message };
        call.cancel();
      });
      return true;
    };
    const [send, sendLast] = [call.send.bind(call), call.sendLast.bind(call)];
    return {
      send: (bytes) => isReplaced(bytes) || send(bytes),
      sendLast: (bytes) => void (isReplaced(bytes) || sendLast(bytes)),
      halfClose: () => call.halfClose(),
      cancel: () => call.cancel(),
      pause: () => call.pause(),
      resume: () => call.resume(),
    };
  }
}

interface Stage {
  readonly etcd: Namespace;
  /** The same keys, through a client without faults. */
  readonly other: Namespace;
  readonly host: FaultyHost;
  /** Marks the end of the work's start. */
  readonly started: () => void;
  readonly revoke: (lease: bigint) => Promise<void>;
  readonly sleep: (ms: number) => Promise<void>;
}

/** Time for one retry, and for the requests that follow it. */
const settleMs = 600;

/** Each scenario resolves only if its work has gone on. */
const scenarios: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  async view({ etcd, other, host, started }) {
    const view = await etcd.view("");
    started();
    host.cut();
    await view.until((now) => now.error !== undefined);
    await other.put("a", "1");
    await view.until((now) => now.has("a") && now.isCurrent && now.error === undefined);
  },
  async watch({ etcd, other, host, started }) {
    const watch = etcd.watch("a");
    await watch.ready;
    started();
    const events = watch[Symbol.asyncIterator]();
    for (const text of ["1", "2"]) {
      const { revision } = await other.put("a", text);
      assert.equal((await events.next()).value?.modRevision, revision);
      assert.equal(watch.error, undefined);
      if (text === "1") host.cut();
    }
  },
  async lease({ etcd, host, started, sleep }) {
    host.isArmed = false;
    const lease = await etcd.lease({ ttlSeconds: 3 });
    host.isArmed = true;
    started();
    await sleep(3500);
    lease.lost.throwIfAborted();
  },
  async lock({ etcd, other, host, started, sleep }) {
    const first = await other.lock("job");
    const waiting = etcd.lock("job");
    await Promise.race([waiting, sleep(settleMs)]);
    started();
    await first.release();
    const lock = await waiting;
    await sleep(settleMs);
    host.cut();
    await sleep(settleMs);
    lock.lost.throwIfAborted();
    await other.delete(lock.key);
    while (lock.isHeld) await sleep(100);
    assert.match(String(lock.lost.reason), /was deleted/);
  },
  async campaign({ etcd, other, started, sleep }) {
    const first = await other.election("boss").campaign("first");
    const waiting = etcd.election("boss").campaign("second");
    await Promise.race([waiting, sleep(settleMs)]);
    started();
    // The candidate loses its key, and enters the queue again.
    await other.delete({ prefix: "boss/" });
    (await waiting).lost.throwIfAborted();
    await first.release();
  },
  async observe({ etcd, other, started, sleep }) {
    const leaders = etcd.election("boss").observe({ vacancies: true });
    await leaders.next();
    started();
    const next = leaders.next();
    await Promise.race([next, sleep(settleMs)]);
    await other.put("boss/1", "first");
    assert.equal((await next).value?.text, "first");
  },
  async registration({ etcd, other, started, sleep, revoke }) {
    const { key } = await etcd.registry("api").register("one", "up");
    started();
    await sleep(settleMs);
    await other.delete(key);
    while ((await other.get(key)) === undefined) await sleep(200);
    const { lease } = (await other.get(key))!;
    await revoke(lease);
    while ((await other.get(key)) === undefined) await sleep(200);
  },
};

for (const [name, scenario] of Object.entries(scenarios)) {
  test(`${name}: it outlasts every error at every request, but for mistakes at its start`, async (t) => {
    t.mock.method(process, "emitWarning", () => {});
    const world = startQuietWorld(1);
    await world.runUntil(world.sleep(4000));
    // Simulated followers do not forward renewals.
    const leader =
      endpoints[world.world.members.findIndex(({ server }) => server!.lessor.isPrimary)]!;
    await using other = connect({ endpoints: leader, host: world });
    const revoke = (lease: bigint): Promise<void> => other.leases.revoke(lease);
    let runs = 0;
    const run = async (host: FaultyHost) => {
      await using etcd = connect({ endpoints: leader, host });
      const prefix = `${runs++}/`;
      const outcome = { error: undefined as unknown, wasRunning: false };
      const started = (): void => void (outcome.wasRunning = !host.hasInjected);
      const keys = { etcd: etcd.namespace(prefix), other: other.namespace(prefix) };
      await scenario({ ...keys, host, started, revoke, sleep: (ms) => world.sleep(ms) }).catch(
        (error: unknown) => (outcome.error = error),
      );
      return outcome;
    };
    const clean = new FaultyHost(world);
    assert.equal((await world.runUntil(run(clean))).error, undefined);
    assert.ok(clean.requests.length >= 3);

    const wrong: string[] = [];
    for (const [at, path] of clean.requests.entries()) {
      for (const cancels of path === methods.watch.path ? [false, true] : [false]) {
        const cases = catalog.map(async ([errorName, error]) => {
          // In a watch's answer, this one says that the events are gone.
          if (cancels && errorName === "compacted" && name === "watch") return 0;
          const host = new FaultyHost(world, { at, error, cancels });
          const outcome = await run(host);
          // A watch's refusal for an old auth revision needs a login, and this client has none.
          const isFinal =
            finalAtStart.has(errorName) || (cancels && errorName === "authOldRevision");
          const hasFailed = outcome.error !== undefined;
          const isRight = hasFailed
            ? isFinal && !outcome.wasRunning && (outcome.error as Error).message === error.message
            : !isFinal || outcome.wasRunning || at > 0;
          if (!isRight)
            wrong.push(`${errorName} at request ${at}, ${path}: ${String(outcome.error)}`);
          return Number(host.hasInjected);
        });
        const injected = (await world.runUntil(Promise.all(cases))).filter(Boolean).length;
        // A scenario may end before it has made the last requests of the run without errors.
        if (at < clean.requests.length - 2)
          assert.ok(injected >= catalog.length - 1, `request ${at}: ${injected}`);
      }
    }
    t.diagnostic(`${clean.requests.length} requests, ${runs - 1} runs`);
    assert.deepEqual(wrong, []);
  });
}
