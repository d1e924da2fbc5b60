// quorate render.
import { setMaxListeners } from "node:events";
import type { Etcd } from "../../../client/index.ts";
import {
  type Destination,
  Follower,
  readFailureOf,
  readLayers,
  type RenderResult,
} from "../../../client/settings/index.ts";
import { renderLayers, type RenderOptions } from "../../../configuration/render/index.ts";
import { OperationError } from "../../../connection/index.ts";
import { interruption, pause } from "../../etcdctl/cluster/index.ts";
import { withEtcd } from "../cluster.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { KeysVersion, Renderer, Source } from "../../../settings/index.ts";
import { renderOptionsOf, sourcesOf } from "./options.ts";
import { CheckFailedError, OutputFile } from "./output-file.ts";
import { reportedRendererOf } from "./report.ts";

interface Job {
  readonly call: Call;
  readonly etcd: Etcd;
  readonly sources: readonly Source[];
  readonly options: RenderOptions;
  /** The notes of the last render. They are not printed again. */
  notes: ReadonlySet<string>;
}

interface Rendered {
  readonly content: Uint8Array;
  readonly revision: number;
  readonly version: KeysVersion;
}

export function render(call: Call): Promise<number | void> {
  const { flags } = call;
  const options = renderOptionsOf(call);
  const sources = sourcesOf(call, call.arguments, options.format === "raw" ? "key" : "prefix");
  const reported = reportedRendererOf(call, sources, options);
  if (flags.bool("watch")) call.treatOutputAsLog?.();
  if (flags.isChanged("check") && !flags.string("check").includes("QUORATE_FILE"))
    call.err(
      "warning: --check does not mention $QUORATE_FILE, so it may check the old file instead of the new one\n",
    );
  return withEtcd(call, async (etcd) => {
    const job: Job = { call, etcd, sources, options, notes: new Set() };
    if (flags.string("output") === "") return call.out((await readContent(job)).content);
    return flags.bool("watch") ? watch(job, reported) : writeOnce(job);
  });
}

async function readContent(job: Job, signal?: AbortSignal): Promise<Rendered> {
  const { revision, layers, version } = await readLayers(job.etcd, job.sources, signal);
  const { content, notes } = renderLayers(layers, job.options);
  for (const note of notes) if (!job.notes.has(note)) job.call.err(`${note}\n`);
  job.notes = new Set(notes);
  return { content, revision, version };
}

async function update(
  job: Job,
  file: OutputFile,
  { content, revision }: Rendered,
): ReturnType<OutputFile["update"]> {
  const result = await file.update(content);
  if (result.outcome === "written") job.call.err(`wrote ${file.name} at revision ${revision}\n`);
  return result;
}

async function writeOnce(job: Job): Promise<void> {
  using trap = job.call.trapSignals?.();
  const signal = trap?.signal ?? new AbortController().signal;
  const file = await OutputFile.open(job.call, signal);
  const { outcome, needsReload } = await update(job, file, await readContent(job, signal));
  if (outcome === "unchanged") job.call.err(`${file.name} is already up to date\n`);
  const failure = needsReload ? await file.reload() : undefined;
  if (failure !== undefined)
    throw new ExitError(
      1,
      failure,
      "the file is up to date. Run this command again to retry the reload",
    );
}

function writeFailureOf(error: unknown): RenderResult {
  if (!(error instanceof OperationError)) throw error;
  const outcome = error instanceof CheckFailedError ? "check-failed" : "write-failed";
  return { outcome, reason: error.message };
}

async function watch(job: Job, renderer: Renderer | undefined): Promise<void> {
  const { call, etcd, sources } = job;
  const stop = new AbortController();
  const { signal } = stop;
  setMaxListeners(Infinity, signal);
  const interrupted = interruption();
  interrupted.addEventListener("abort", () => stop.abort());
  const file = await OutputFile.open(call, signal);
  const log = (message: string): void => call.err(`${message}\n`);
  const destination: Destination = {
    name: file.name,
    async render(progress) {
      const rendered = await readContent(job, signal).catch((error) =>
        readFailureOf(error, etcd.endpoints),
      );
      const next = "outcome" in rendered ? undefined : rendered.content;
      const found = await file.inspect(next);
      const result =
        "outcome" in rendered ? rendered : await update(job, file, rendered).catch(writeFailureOf);
      const isStale = "outcome" in rendered || "reason" in result;
      if (!isStale) progress.fileIsCurrent(rendered);
      // The next render confirms a repair. Otherwise a file that keeps changing would cause reports forever.
      if (found === "foreign" || (found === "missing" && isStale)) progress.doubtFile();
      return result;
    },
    reload: (progress) => file.reload(() => progress.doubtFile()),
  };
  const follower = new Follower(destination, {
    etcd,
    sources,
    settleMs: call.flags.durationMs("settle"),
    report: renderer && { etcd, renderer, keepsRecord: !call.flags.bool("no-record") },
    host: { nowMs: () => performance.now(), pause, log },
  });
  // Node resets the SIGHUP disposition that nohup sets, so without a handler a logout would stop
  // the updates.
  process.on("SIGHUP", () => follower.requestRender());
  log(`watching for changes to render into ${file.name}`);
  try {
    await follower.run(signal);
  } finally {
    stop.abort();
    await follower.close({ isOrderly: interrupted.aborted });
  }
}
