// Starts and reads on a database that is not in the system's cache.
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { humanSize } from "../../src/base/index.ts";
import { databaseOf } from "../../test/e2e/directory.ts";
import { type Kind, ServerProcess } from "../../test/e2e/server-process.ts";
import {
  ctl,
  evict,
  load,
  type Note,
  peakOf,
  quotaFlag,
  revisionOf,
  timed,
  waitMs,
} from "./member.ts";

export interface ReadsOptions {
  /** Holds the data directory. A database that an earlier run left there is used again. */
  readonly folder: string;
  readonly pods: number;
  readonly seconds: number;
  readonly withEtcd: boolean;
  readonly note: Note;
}

/** Pods updated before each compaction, at most. */
const updatesMax = 20_000;
/** The time between the last compaction and the writes before the kill. Kubernetes leaves five minutes. */
const afterCompactionMs = 15_000;

export async function measureReads(options: ReadsOptions): Promise<void> {
  const { folder, note } = options;
  const data = `${folder}/data`;
  const flags = [quotaFlag, `--data-dir=${data}`];
  const filled = `${folder}/pods`;
  const isFilled = existsSync(filled);
  const pods = isFilled ? Number(readFileSync(filled, "utf8")) : options.pods;
  await using server = await ServerProcess.start({
    kind: "quorate",
    flags,
    readyMilliseconds: waitMs,
  });
  if (!isFilled) {
    const { putsPerSecond } = await load<"putsPerSecond">(server, `-pods=${pods}`, `-puts=${pods}`);
    note("fill", `${Math.round(putsPerSecond)} pods a second, ${peakOf(server)}`);
    writeFileSync(filled, `${pods}\n`);
  }
  note("database", `${pods} pods, ${humanSize(statSync(databaseOf(data)).size)}`);

  const restart = async (kind: Kind, signal: "SIGTERM" | "SIGKILL"): Promise<void> => {
    await server.end(signal, waitMs);
    evict(data);
    const took = await timed(() => server.handOver(kind));
    note(`${kind}: cold start after ${signal}`, `${took}, ${peakOf(server)}`);
  };
  await restart("quorate", "SIGTERM");
  await listBesideReads(server, data, { ...options, pods });
  await updateAndCompact(server, pods);
  await restart("quorate", "SIGKILL");
  if (options.withEtcd) {
    await restart("etcd", "SIGTERM");
    await listBesideReads(server, data, { ...options, pods });
  }
  await server.end("SIGTERM", waitMs);
}

async function listBesideReads(
  server: ServerProcess,
  data: string,
  { pods, seconds, note }: ReadsOptions,
): Promise<void> {
  const { kind } = server;
  evict(data);
  const figures = await load<"smallP99Ms" | "smallMaxMs" | "podP99Ms" | "listedPodsPerSecond">(
    server,
    `-pods=${pods}`,
    `-length=${seconds}s`,
  );
  const [p99, most] = [figures.smallP99Ms.toFixed(1), figures.smallMaxMs.toFixed(1)];
  note(
    `${kind}: four clients list`,
    `${Math.round(figures.listedPodsPerSecond)} pods a second, ${peakOf(server)}`,
  );
  note(`${kind}: a small read beside them`, `p99 ${p99} ms, at most ${most} ms`);
  note(`${kind}: a random pod beside them`, `p99 ${figures.podP99Ms.toFixed(1)} ms`);
}

/** Leaves the member as a kill finds it under Kubernetes: compacted, and written to since. */
async function updateAndCompact(server: ServerProcess, pods: number): Promise<void> {
  const update = (): Promise<unknown> =>
    load(server, `-pods=${pods}`, `-puts=${Math.min(updatesMax, pods)}`);
  await update();
  await ctl(server, "compact", "--physical", `${await revisionOf(server)}`);
  await pause(afterCompactionMs);
  await update();
}
