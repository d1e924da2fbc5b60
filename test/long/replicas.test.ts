// Five replicas behind a client that records each failed request, while renderers are killed during changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { ClusterTurns } from "../../src/centre/rollout/index.ts";
import { greetingOn, serves, startShop } from "../centre/commands/replicas.ts";
import { kinds, startCounterpart } from "../client/servers.ts";
import { connect } from "../../src/client/index.ts";
import { untilTrue } from "../support/until.ts";

interface Outage {
  readonly at: number;
  readonly fromMs: number;
  toMs: number;
}

for (const kind of kinds) {
  test(`at most one of five replicas is down, whatever is released (${kind})`, async (t) => {
    await using shop = await startShop(t, kind, 5);
    const { ports } = shop;
    const start = (at: number) => shop.render(at, `${shop.healthOf(at)} --health-timeout 8s`);
    for (const at of ports.keys()) shop.manage(at);
    const renderers = ports.map((_, at) => start(at));
    await shop.shows(/5 of 5/);

    // An outage lasts from the end of its first failed request to the start of its last one.
    const outages: Outage[] = [];
    const counts = { requests: 0, failed: 0 };
    const done = new AbortController();
    t.after(() => done.abort());
    const clients = ports.map(async (port, at) => {
      for (let open: Outage | undefined; !done.signal.aborted; await sleep(20)) {
        const startMs = performance.now();
        const isUp = (await greetingOn(port)) !== undefined;
        counts.requests++;
        if (!isUp) counts.failed++;
        if (isUp) open = undefined;
        else if (open === undefined)
          outages.push((open = { at, fromMs: performance.now(), toMs: performance.now() }));
        else open.toMs = startMs;
      }
    });

    for (const greeting of ["two", "bad", "three"]) {
      await shop.release(greeting);
      await untilTrue("a replica tries it", () => shop.startsWith(greeting).length > 0);
      const victim = ports.indexOf(Number.parseInt(shop.startsWith(greeting).at(-1)!, 10));
      renderers[victim]!.child.kill("SIGKILL");
      // With the bad value, it stays away for longer than its lease.
      await sleep(greeting === "bad" ? 20_000 : 1000);
      renderers[victim] = start(victim);
      if (greeting === "bad") await shop.shows(/Went back/);
      else assert.equal((await shop.app("status", "--wait", "--machines=5")).status, 0);
      for (const port of ports) await serves(port, greeting === "bad" ? "two" : greeting);
    }
    done.abort();
    await Promise.all(clients);

    const downAt = (ms: number) => outages.filter(({ fromMs, toMs }) => fromMs <= ms && ms <= toMs);
    const downMax = Math.max(...outages.map(({ fromMs }) => downAt(fromMs).length));
    t.diagnostic(JSON.stringify({ ...counts, outages: outages.length, downMax }));
    assert.equal(downMax, 1);
    assert.equal(new Set(shop.startsWith("bad")).size, 1);
  });

  test(`the end of a turn wakes one of 1,000 waiting machines (${kind})`, async (t) => {
    const { endpoint } = await startCounterpart(t, { kind });
    await using etcd = connect(endpoint);
    const queue = Array.from(
      { length: 1001 },
      () => new ClusterTurns(etcd, { folder: "f/", atOnce: 1 }),
    );
    const woken: number[] = [];
    let onWake = (): void => {};
    for (const [at, turns] of queue.entries()) {
      await turns.enter(() => {
        woken.push(at);
        onWake();
      });
      assert.equal(await turns.isMine(), at === 0);
    }
    const attempt = {
      name: "web",
      place: "p",
      revision: 1,
      sources: {},
      changed: [],
      wasDown: false,
      failed: false,
    };
    await queue[0]!.begin(attempt);
    const timesMs: number[] = [];
    const cpuAtStart = process.cpuUsage();
    for (let at = 0; at < 100; at++) {
      const [last, next] = [queue[at]!, queue[at + 1]!];
      const wakeUp = new Promise<void>((resolve) => (onWake = resolve));
      const startMs = performance.now();
      await last.remove(await last.attempts());
      await Promise.all([last.leave(), wakeUp]);
      assert.ok(await next.isMine());
      assert.deepEqual(await next.attempts(), []);
      assert.ok(await next.begin(attempt));
      timesMs.push(performance.now() - startMs);
    }
    const { user, system } = process.cpuUsage(cpuAtStart);
    t.diagnostic(
      `the machines spend ${((user + system) / 100_000).toFixed(1)} ms of CPU time on it`,
    );
    assert.deepEqual(
      woken,
      Array.from(timesMs.keys(), (at) => at + 1),
    );
    t.diagnostic(
      `passing the turn takes a median of ${timesMs.toSorted((a, b) => a - b)[50]!.toFixed(1)} ms`,
    );
  });
}
