// A store that a writer has filled for a long time. Its objects are computed when they are read.
import { immediateIo, restoreContext } from "../../sim/backup/restore-checks.ts";
import { Site } from "../../sim/backup/site.ts";
import { SimDisk } from "../../sim/disk/disk.ts";
import { BatchWriter } from "../../src/backup/archive/batch.ts";
import { sealer } from "../../src/backup/archive/envelope.ts";
import {
  changesName,
  headName,
  nameParser,
  partNames,
  type Run,
  snapshotName,
  type Stored,
} from "../../src/backup/archive/names.ts";
import { memoryStore } from "../../src/backup/store/memory-store.fixture.ts";
import type { ObjectStore } from "../../src/backup/store/object-store.ts";
import {
  encodeEvent,
  encodeKeyValue,
  makeEvent,
  makeKeyValue,
} from "../../src/core/proto/index.ts";
import { readWholeFile, repeatableRandom, writeWholeFile } from "../../src/io/host/index.ts";
import { commitAll, openBackend } from "../../src/offline/index.ts";

export interface History {
  /** Batch N holds revision N + 2, which puts the one key. */
  readonly batches: number;
  readonly batchMs: number;
  readonly batchesPerSnapshot: number;
  readonly batchesPerRun: number;
  readonly valueBytes: number;
  readonly snapshotHash?: object;
  /** The batches after which the cluster compacted all but its last revision. */
  readonly compactsAt?: (sequence: number) => boolean;
}

export const timeline = "20250101T000000Z-abcdef";
export const startMs = Date.UTC(2025, 0, 1);
const mark = { clusterId: "1", term: 1, authVersion: 0 };

/** The database of a cluster that nobody has written to. */
async function emptyDatabase(): Promise<Uint8Array> {
  const site = new Site(1);
  await site.save(await site.found());
  const { archive } = restoreContext(site, site.store);
  return await archive.read(partNames((await archive.timelines())[0]!.snapshots[0]!)[0]!);
}

function* namesOf({
  batches,
  batchMs,
  batchesPerSnapshot,
  batchesPerRun,
}: History): Generator<string> {
  for (let first = 0; first < batches; first += batchesPerRun) {
    const id = (first + 1).toString(16);
    const parent = first === 0 ? "0" : (first + 1 - batchesPerRun).toString(16);
    const run: Run = { timeline, id, parent, sequence: first, revision: first + 1 };
    const count = Math.min(batchesPerRun, batches - first);
    const pointOf = (sequence: number) => ({
      run,
      revision: sequence + 1,
      timeMs: startMs + sequence * batchMs,
    });
    for (let at = 0; at < count; at++) {
      // A folder lists its files in no order.
      const sequence = first + ((at * 7919) % count);
      yield changesName({ ...pointOf(sequence + 1), first: sequence, last: sequence });
      if (sequence % batchesPerSnapshot !== 0) continue;
      const snapshot = { ...pointOf(sequence), sequence, period: sequence + 1, parts: 1 };
      yield* [snapshotName(snapshot), ...partNames(snapshot)];
    }
    yield headName({ ...pointOf(first + count), sequence: first + count });
  }
}

export async function oldStore(
  history: History,
): Promise<{ store: ObjectStore; names: Map<string, unknown> }> {
  const empty = await emptyDatabase();
  const recordOf = (revision: number): Uint8Array =>
    encodeKeyValue(
      makeKeyValue({
        key: Buffer.from("key"),
        value: Buffer.alloc(history.valueBytes, revision),
        createRevision: 2,
        modRevision: revision,
        version: revision - 1,
      }),
    );
  async function contentOf(object: Stored): Promise<Uint8Array[]> {
    const { revision, timeMs } = object;
    if (object.kind === "changes") {
      const writer = new BatchWriter();
      writer.add(encodeEvent(makeEvent({ kv: recordOf(revision) })), timeMs);
      const compacted = history.compactsAt?.(object.first) ? revision : undefined;
      return writer.close({ ...mark, revision, timeMs, sequence: object.first, compacted });
    }
    if (object.ending === "")
      return [Buffer.from(JSON.stringify({ ...mark, revision, hash: history.snapshotHash }))];
    const disk = new SimDisk(immediateIo);
    writeWholeFile(disk, "/db", empty);
    const [backend, record] = [await openBackend({ disk, path: "/db" }), recordOf(revision)];
    if (revision > 1) backend.records.append(revision, 0, false, record, 0, record.length);
    await commitAll(backend).finally(() => backend.close());
    return [readWholeFile(disk, "/db")];
  }
  const nothing = new Uint8Array();
  const names = new Map(Array.from(namesOf(history), (name) => [name, nothing]));
  const get = async (name: string): Promise<Uint8Array | undefined> => {
    if (!names.has(name)) return undefined;
    const seal = sealer(name, { key: undefined, random: repeatableRandom(1) });
    const content = await contentOf(nameParser()({ name, bytes: 0 })!);
    return Buffer.concat([seal.head, ...content.map((piece) => seal.update(piece)), seal.end()]);
  };
  return { store: { ...memoryStore(names), get }, names };
}
