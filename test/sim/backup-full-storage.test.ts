// A backup whose storage is full, in the simulator. test/backup/full-disk.test.ts uses a real file system.
import assert from "node:assert/strict";
import { test } from "node:test";
import { restoreContext } from "../../sim/backup/restore-checks.ts";
import { tryResolve, tryRestore } from "../../sim/backup/restored-state.ts";
import { Script } from "../../sim/backup/script.ts";
import { backedUp } from "../../sim/backup/sequence-steps.ts";
import type { Cluster, Writer } from "../../sim/backup/site.ts";
import { readDataLosses } from "../../src/backup/index.ts";
import { DeniedError, FailedUploadError, listAll } from "../../src/backup/store/object-store.ts";
import type { Wire } from "../../src/client/wire/index.ts";

const periodMs = 40_000;

/** The names of the complete snapshots, oldest first. */
async function snapshotsIn(script: Script): Promise<string[]> {
  const timelines = await restoreContext(script, script.store).archive.timelines();
  const marks = timelines.flatMap(({ objects }) =>
    objects.filter(({ kind, ending }) => kind === "snapshot" && ending === ""),
  );
  return marks.toSorted((a, b) => a.timeMs - b.timeMs).map(({ name }) => name);
}

/** Restores the newest state, and returns its revision. */
async function restoredRevision(script: Script, timeline?: string): Promise<number> {
  const found = await tryResolve(script, { at: {}, timeline: timeline ?? "" });
  if (typeof found === "string") assert.fail(found);
  const restored = await tryRestore(script, found.plan, {});
  if (typeof restored === "string") assert.fail(restored);
  return restored.state.revision;
}

const revisionOf = ({ history }: Cluster): number => history.at(-1)!.revision;

/** A continuous backup has stored four snapshots, and has then been stopped. */
async function withScheduled(script: Script, freeBytes = 0): Promise<Cluster> {
  const cluster = await backedUp(script);
  await script.puts(cluster, 3, periodMs);
  script.killWriters(cluster);
  await script.run(1000);
  script.capacityBytes = (await script.storedBytes()) + freeBytes;
  assert.equal((await snapshotsIn(script)).length, 4);
  return cluster;
}

/** Four snapshots were saved, each in its own timeline if the cluster compacts. */
async function withSaved(script: Script, { compacts }: { compacts: boolean }): Promise<Cluster> {
  const cluster = await script.found();
  for (let count = 0; count < 4; count++) {
    await script.save(cluster);
    await script.puts(cluster, 2, 1500);
    if (compacts) await script.compact(cluster);
  }
  script.capacityBytes = await script.storedBytes();
  return cluster;
}

async function startWithRetention(script: Script, cluster: Cluster, count: number): Promise<void> {
  script.killWriters(cluster);
  script.retention = { count };
  script.startWriter(cluster);
  await script.run(15_000);
}

for (const [name, freeBytes, compacts] of [
  ["nothing fits", 0, false],
  ["changes fit but a snapshot does not", 1500, false],
  ["the cluster has compacted meanwhile", 0, true],
  ["a new timeline has begun without a snapshot", 1500, true],
] as const)
  test(`a lower retention lets the backup catch up if ${name}`, async () => {
    const script = new Script(1);
    const cluster = await withScheduled(script, freeBytes);
    const before = await snapshotsIn(script);
    await script.puts(cluster, 2, periodMs / 2);
    if (compacts) await script.compact(cluster);
    await startWithRetention(script, cluster, 4);
    assert.deepEqual(await snapshotsIn(script), before);
    assert.match(script.lines.join("\n"), /storage is full.*lower the retention/);

    await script.put(cluster);
    await startWithRetention(script, cluster, 1);
    assert.equal(await restoredRevision(script), revisionOf(cluster));
    assert.ok(!before.includes((await snapshotsIn(script)).at(-1)!));
  });

for (const compacts of [false, true])
  test(`a lower retention lets a save succeed, ${compacts ? "with" : "without"} compactions`, async () => {
    const script = new Script(1);
    const cluster = await withSaved(script, { compacts });
    await assert.rejects(script.save(cluster, { count: 4 }), /no space left/);
    assert.equal((await snapshotsIn(script)).length, 4);
    await script.save(cluster, { count: 1 });
    assert.equal((await snapshotsIn(script)).length, 1);
    assert.equal(await restoredRevision(script), revisionOf(cluster));
  });

for (const refusal of [DeniedError, FailedUploadError]) {
  test(`a lower retention frees a bucket that reports its quota as a ${refusal.name}`, async () => {
    const script = new Script(1);
    script.fullError = refusal;
    const cluster = await withScheduled(script);
    await startWithRetention(script, cluster, 4);
    assert.equal((await snapshotsIn(script)).length, 4);
    assert.match(script.lines.join("\n"), /may be full.*just removed, wait/);
    await script.put(cluster);
    await startWithRetention(script, cluster, 1);
    assert.equal(await restoredRevision(script), revisionOf(cluster));
  });

  test(`the last usable snapshot stays if every upload fails with a ${refusal.name}`, async () => {
    const script = new Script(1);
    script.fullError = refusal;
    const cluster = await withSaved(script, { compacts: false });
    script.capacityBytes = 0;
    const newestTwo = (await snapshotsIn(script)).slice(-2);
    await script.store.put(`${newestTwo[1]}.0`, [Buffer.from("damaged")]);
    await assert.rejects(script.save(cluster, { count: 1 }), refusal);
    assert.deepEqual(await snapshotsIn(script), newestTwo);
  });
}

test("a save does not remove the snapshots of a continuous backup", async () => {
  const script = new Script(1);
  const cluster = await withScheduled(script);
  await assert.rejects(script.save(cluster, { count: 1 }), /no space left/);
  assert.equal((await snapshotsIn(script)).length, 4);
});

test("the timeline of a cluster that has lost its data keeps every snapshot", async () => {
  const script = new Script(1);
  await withScheduled(script);
  await startWithRetention(script, await script.found(), 1);
  assert.equal((await snapshotsIn(script)).length, 4);
});

test("a loss is reported on full storage, and outlasts a compaction until there is space", async () => {
  const script = new Script(1);
  await withScheduled(script);
  script.capacityBytes = 0;
  const cluster = await script.found();
  await startWithRetention(script, cluster, 1);
  const [writer] = cluster.writers;
  assert.equal(writer!.status.dataLosses, 1);
  assert.match(script.lines.join("\n"), /has lost data[^]*add space without restarting/);

  await script.puts(cluster, 8);
  await script.compact(cluster);
  await script.run(90_000);
  assert.equal((await snapshotsIn(script)).length, 4);
  assert.doesNotMatch(script.lines.join("\n"), /lower the retention/);

  script.capacityBytes = Infinity;
  await script.run(40_000);
  assert.equal((await readDataLosses(restoreContext(script, script.store).archive)).length, 1);
  assert.equal(writer!.status.dataLosses, 1);
});

type StartEmpty = () => Promise<Cluster>;

/** `startEmpty` replaces the cluster at the endpoint with an empty one. */
function endpointOf(
  script: Script,
  first: Cluster,
): { connect: () => Wire; startEmpty: StartEmpty } {
  let current = first;
  const wire = new Proxy({} as Wire, {
    get: (_, name: keyof Wire) => {
      if (name === "close" || typeof name === "symbol") return () => {};
      const value: unknown = current.client[name];
      return typeof value === "function" ? (value.bind(current.client) as unknown) : value;
    },
  });
  const startEmpty = async (): Promise<Cluster> => {
    current = await script.found();
    first.client.close();
    return current;
  };
  return { connect: () => wire, startEmpty };
}

/** Starts `quorate backup`. */
function startCommand(script: Script, first: Cluster): { writer: Writer; startEmpty: StartEmpty } {
  const { connect, startEmpty } = endpointOf(script, first);
  return { writer: script.startWriter(first, { isCommand: true, connect }), startEmpty };
}

for (const waiting of ["its manifest", "its last changes"])
  test(`a separate writer that cannot store ${waiting} reports a loss, and remembers it`, async () => {
    const script = new Script(1);
    const first = await withScheduled(script, Infinity);
    if (waiting === "its manifest") script.capacityBytes = 0;
    const { writer, startEmpty } = startCommand(script, first);
    await script.run(5000);
    script.capacityBytes = 0;
    await script.put(first);
    await script.run(2000);
    const cluster = await startEmpty();
    await script.run(70_000);
    assert.equal(writer.status.dataLosses, 1);
    assert.equal(script.lines.filter((line) => line.includes("has lost data")).length, 1);

    await script.puts(cluster, revisionOf(first) + 2);
    await script.compact(cluster);
    script.capacityBytes = Infinity;
    await script.run(20_000);
    const losses = await readDataLosses(restoreContext(script, script.store).archive);
    assert.equal(losses.length, 1);
    assert.equal(writer.status.dataLosses, 1);
    const unsavedCount = waiting === "its manifest" ? 1 : 0;
    assert.equal(
      await restoredRevision(script, losses[0]!.timeline),
      revisionOf(first) - unsavedCount,
    );
  });

test("a writer that has waited to store its manifest does not append another history", async () => {
  const script = new Script(1);
  const first = await withScheduled(script);
  const [old] = (await snapshotsIn(script))[0]!.split("/");
  script.capacityBytes = 0;
  const { writer, startEmpty } = startCommand(script, first);
  await script.run(3000);
  await script.puts(await startEmpty(), revisionOf(first) + 2);
  script.capacityBytes = Infinity;
  await script.run(20_000);
  assert.equal(await restoredRevision(script, old), revisionOf(first));
  assert.equal(writer.status.dataLosses, 1);
});

test("a member keeps its timeline if it compacts while its manifest waits for space", async () => {
  const script = new Script(1);
  const cluster = await script.found();
  // The timeline has no changes, so only its hash can be compared.
  await script.puts(cluster, 3);
  script.startWriter(cluster);
  await script.run(5000);
  script.killWriters(cluster);
  script.capacityBytes = 0;
  const { status } = script.startWriter(cluster);
  await script.run(3000);
  await script.compact(cluster, 2);
  script.capacityBytes = Infinity;
  await script.run(20_000);
  assert.equal(status.gaps, 0);
  assert.equal(status.revision, revisionOf(cluster));
});

/** Delays all uploads, without a failure, until the returned function is called. */
function stallUploads({ store }: Script): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  const put = store.put.bind(store);
  store.put = (name, pieces) => promise.then(() => put(name, pieces));
  return resolve;
}

for (const kind of ["continued timeline", "timeline after a gap", "saved snapshot"])
  test(`a loss is noticed while the manifest of a ${kind} is slow to upload`, async () => {
    const script = new Script(1);
    const first = await withScheduled(script, Infinity);
    const [old] = (await snapshotsIn(script))[0]!.split("/");
    const backedUpRevision = revisionOf(first);
    if (kind === "timeline after a gap") {
      await script.puts(first, 3);
      await script.compact(first);
    }
    const resume = stallUploads(script);
    const { connect, startEmpty } = endpointOf(script, first);
    const options = { isCommand: true, connect };
    const saving = kind === "saved snapshot" ? script.startSave(first, options) : undefined;
    if (saving === undefined) script.startWriter(first, options);
    await script.run(3000);
    await script.puts(await startEmpty(), revisionOf(first) + 2);
    resume();
    await script.run(20_000);
    await saving;
    const losses = await readDataLosses(restoreContext(script, script.store).archive);
    assert.deepEqual(
      losses.map(({ timeline }) => timeline),
      [old],
    );
    assert.equal(await restoredRevision(script, old), backedUpRevision);
  });

test("a separate writer reports a loss while full storage has paused its watch", async () => {
  const script = new Script(1);
  const first = await withScheduled(script, Infinity);
  const { writer, startEmpty } = startCommand(script, first);
  await script.run(5000);
  script.capacityBytes = 0;
  for (let at = 0; at < 3; at++) {
    await script.put(first, { value: "x".repeat(100_000) });
    await script.run(1000);
  }
  await startEmpty();
  await script.run(70_000);
  assert.equal(writer.status.dataLosses, 1);

  script.capacityBytes = Infinity;
  await script.run(20_000);
  const [loss] = await readDataLosses(restoreContext(script, script.store).archive);
  assert.equal(await restoredRevision(script, loss!.timeline), revisionOf(first));
});

async function breakReadsOfNewest(script: Script): Promise<void> {
  const part = `${(await snapshotsIn(script)).at(-1)}.0`;
  const get = script.store.get.bind(script.store);
  script.store.get = (name) => (name === part ? Promise.reject(new Error("I/O error")) : get(name));
}

test("uploads continue once there is space, even if a snapshot cannot be read", async () => {
  const script = new Script(1);
  const cluster = await withScheduled(script);
  await breakReadsOfNewest(script);
  await startWithRetention(script, cluster, 1);
  assert.equal((await snapshotsIn(script)).length, 4);
  script.capacityBytes = Infinity;
  await script.put(cluster);
  await script.run(10_000);
  assert.equal(cluster.writers[0]!.status.revision, revisionOf(cluster));
});

test("a snapshot that cannot be read stops the pruning only until there is a newer one", async () => {
  const script = new Script(1);
  const cluster = await withScheduled(script, Infinity);
  const before = await snapshotsIn(script);
  await breakReadsOfNewest(script);
  await startWithRetention(script, cluster, 1);
  assert.match(script.lines.join("\n"), /I\/O error/);
  await script.run(periodMs);
  cluster.writers[0]!.pause(3_600_000);
  await script.run(3_600_000 + periodMs);
  assert.ok((await snapshotsIn(script)).every((name) => !before.includes(name)));
});

for (const storage of ["full", "not full"])
  test(`a damaged snapshot is replaced before a lower retention applies, on storage that is ${storage}`, async () => {
    const script = new Script(1);
    const cluster = await withScheduled(script, storage === "full" ? 0 : Infinity);
    const damaged = (await snapshotsIn(script)).at(-1)!;
    const [part] = await listAll(script.store, `${damaged}.`);
    await script.store.put(part!, [(await script.store.get(part!))!.toReversed()]);
    await startWithRetention(script, cluster, 1);
    assert.equal(script.lines.filter((line) => line.includes("a damaged snapshot")).length, 1);
    assert.notEqual((await snapshotsIn(script)).at(-1), damaged);
    assert.equal(await restoredRevision(script), revisionOf(cluster));
  });

test("a snapshot is read back once, and only if an older one has expired", async () => {
  const script = new Script(1);
  const cluster = await withScheduled(script, Infinity);
  const get = script.store.get.bind(script.store);
  let reads = 0;
  script.store.get = (name) => {
    if (/snapshot.*\.0$/.test(name)) reads++;
    return get(name);
  };
  await startWithRetention(script, cluster, 4);
  assert.equal(reads, 0);
  await startWithRetention(script, cluster, 2);
  await script.run(60_000);
  assert.equal(reads, 1);
  assert.equal((await snapshotsIn(script)).length, 2);
});

test("the log names the timeline before a gap, whose removal lets the backup catch up", async () => {
  const script = new Script(1);
  const cluster = await withScheduled(script);
  const [old] = (await snapshotsIn(script))[0]!.split("/");
  await script.puts(cluster, 2);
  await script.compact(cluster);
  await startWithRetention(script, cluster, 2);
  await script.puts(cluster, 3, periodMs);
  const named = script.lines.flatMap((line) => /backup delete (\S+)/.exec(line)?.[1] ?? []);
  assert.deepEqual(named, [old]);
  await restoreContext(script, script.store).archive.store.call("removeTimeline", old!);
  await script.puts(cluster, 2, periodMs);
  assert.equal(await restoredRevision(script), revisionOf(cluster));
});

for (const compacts of [false, true])
  test(`an interrupted save blocks others for only an hour, ${compacts ? "with" : "without"} compactions`, async () => {
    const script = new Script(1);
    const cluster = await withSaved(script, { compacts });
    const newest = (await snapshotsIn(script)).at(-1)!;
    await script.vanish(new RegExp(`${newest}$|head-${newest.split("/")[1]!.split("-")[0]}`));
    await script.put(cluster);
    const parts = await listAll(script.store, newest);
    assert.ok(parts.length > 0);
    await assert.rejects(script.save(cluster, { count: 3 }), /no space left/);
    assert.ok(script.lines.some((line) => line.includes(`an hour old ${newest}`)));
    assert.deepEqual(await listAll(script.store, newest), parts);

    script.capacityBytes += 3000;
    await script.save(cluster, { count: 3 }, { wallOffsetMs: 3_600_000 });
    assert.equal((await snapshotsIn(script)).length, 3);
    assert.equal(await restoredRevision(script), revisionOf(cluster));
  });

test("a save that does not fit leaves no parts", async () => {
  const script = new Script(1);
  const cluster = await script.found();
  const put = script.store.put.bind(script.store);
  script.store.put = async (name, pieces) => {
    await put(name, pieces);
    if (name.includes("snapshot")) script.capacityBytes = 0;
  };
  await assert.rejects(script.save(cluster), /no space left/);
  assert.equal(await script.vanish(/snapshot/), 0);
});

test("a writer stores its parts again if another has removed them during a slow upload", async () => {
  const script = new Script(1);
  const cluster = await script.found();
  const put = script.store.put.bind(script.store);
  const { clock } = script.startWriter(cluster);
  let slowMark: string | undefined;
  script.store.put = async (name, pieces) => {
    if (slowMark === undefined && /snapshot[^.]*$/.test(name)) {
      slowMark = name;
      await script.store.remove(`${name}.0`);
      clock.jumpWall(3_600_000);
    }
    await put(name, pieces);
  };
  await script.run(5000);
  assert.ok((await listAll(script.store, slowMark!)).includes(`${slowMark}.0`));
});

test("a slow upload whose parts were removed leaves no mark while they do not fit", async () => {
  const script = new Script(1);
  const cluster = await script.found();
  const put = script.store.put.bind(script.store);
  const { clock } = script.startWriter(cluster);
  script.store.put = async (name, pieces) => {
    if (!/snapshot.*\.0$/.test(name)) return await put(name, pieces);
    // The part is gone, and only small objects still fit.
    clock.jumpWall(3_600_000);
    script.capacityBytes = (await script.storedBytes()) + 400;
  };
  await script.run(5000);
  assert.ok(script.capacityBytes < Infinity);
  assert.equal(await script.vanish(/snapshot/), 0);
});

for (const kind of ["scheduled", "saved"] as const) {
  /** No upload succeeds, however much is removed. */
  const fill = async (script: Script): Promise<Cluster> => {
    const cluster = await (kind === "saved"
      ? withSaved(script, { compacts: true })
      : withScheduled(script));
    script.capacityBytes = 0;
    return cluster;
  };
  const lowerRetention = (script: Script, cluster: Cluster): Promise<void> =>
    kind === "saved"
      ? assert.rejects(script.save(cluster, { count: 1 }), /no space left/)
      : startWithRetention(script, cluster, 1);

  test(`the newest ${kind} restore point survives an interruption at each removal`, async () => {
    const script = new Script(1);
    const cluster = await fill(script);
    const revision = await restoredRevision(script);
    let attempts = 0;
    let hasRemoved = true;
    while (hasRemoved) {
      hasRemoved = false;
      script.beforeRemoval = () => {
        if (hasRemoved) throw new Error("interrupted");
        hasRemoved = true;
      };
      await lowerRetention(script, cluster);
      assert.equal(await restoredRevision(script), revision);
      attempts++;
    }
    assert.ok(attempts > 3);
    const parts = (await listAll(script.store, "")).filter((name) => /snapshot.*\.0$/.test(name));
    assert.equal(parts.length, 1);
  });

  test(`an older ${kind} snapshot stays if the newest one is damaged`, async () => {
    const script = new Script(1);
    const cluster = await fill(script);
    const newestTwo = (await snapshotsIn(script)).slice(-2);
    const [part] = await listAll(script.store, `${newestTwo[1]}.`);
    await script.store.put(part!, [Buffer.from("damaged")]);
    await lowerRetention(script, cluster);
    assert.deepEqual(await snapshotsIn(script), newestTwo);
    assert.ok((await restoredRevision(script, newestTwo[0]!.split("/")[0])) > 1);
  });
}
