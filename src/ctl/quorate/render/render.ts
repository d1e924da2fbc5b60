// quorate render.
import { setMaxListeners } from "node:events";
import type { Etcd } from "../../../client/index.ts";
import {
  CanaryMember,
  type CanaryRead,
  type CanaryReceiver,
  type DeliveryProgress,
  type Destination,
  Follower,
  layersOf,
  readFailureOf,
  readKeys,
  readLayers,
  type RenderResult,
} from "../../../client/settings/index.ts";
import { renderLayers, type RenderOptions } from "../../../configuration/render/index.ts";
import { OperationError } from "../../../connection/index.ts";
import { interruption, pause } from "../../etcdctl/cluster/index.ts";
import { withEtcd } from "../cluster.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { Layer, Renderer, Source } from "../../../settings/index.ts";
import { renderOptionsOf, sourcesOf } from "./options.ts";
import { CheckFailedError, OutputFile } from "./output-file.ts";
import { reportedRendererOf } from "./report.ts";

type Origin = "stored" | "canary";

interface Job {
  readonly call: Call;
  readonly etcd: Etcd;
  readonly sources: readonly Source[];
  readonly options: RenderOptions;
  /** The notes of the last render of the stored keys, and of a canary. They are not printed again. */
  readonly notes: Record<Origin, readonly string[]>;
}

interface Rendered {
  readonly content: Uint8Array;
  readonly revision: number;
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
    const job: Job = { call, etcd, sources, options, notes: { stored: [], canary: [] } };
    if (flags.string("output") === "") return call.out((await readContent(job)).content);
    return flags.bool("watch") ? watch(job, reported) : writeOnce(job);
  });
}

function contentOf(job: Job, layers: readonly Layer[], origin: Origin): Uint8Array {
  const { content, notes } = renderLayers(layers, job.options);
  const printed = new Set([...job.notes.stored, ...job.notes.canary]);
  for (const note of notes) if (!printed.has(note)) job.call.err(`${note}\n`);
  job.notes[origin] = notes;
  return content;
}

async function readContent(job: Job, signal?: AbortSignal): Promise<Rendered> {
  const { revision, layers } = await readLayers(job.etcd, job.sources, signal);
  return { content: contentOf(job, layers, "stored"), revision };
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

interface Watcher {
  readonly job: Job;
  readonly file: OutputFile;
  readonly canary: CanaryMember | undefined;
  readonly signal: AbortSignal;
}

async function renderWatched(watcher: Watcher, progress: DeliveryProgress): Promise<RenderResult> {
  const { job, file, canary, signal } = watcher;
  const { etcd, sources } = job;
  const findings = new Set<"own" | "foreign" | "missing">();
  const write = async (rendered: Rendered): Promise<RenderResult> => {
    findings.add(await file.inspect(rendered.content));
    return update(job, file, rendered).catch(writeFailureOf);
  };
  const deliver = async (read: CanaryRead): Promise<RenderResult> => {
    const { revision, version, keys } = read;
    const receiver: CanaryReceiver = {
      contentOf: (layers) => renderLayers(layers, job.options).content,
      accept: (layers) => write({ content: contentOf(job, layers, "canary"), revision }),
    };
    const taken = await canary?.deliver(read, receiver, progress);
    if (taken !== undefined) return taken;
    const content = contentOf(job, layersOf(sources, keys), "stored");
    const result = await write({ content, revision });
    if (!("reason" in result)) progress.fileIsCurrent({ revision, version, content });
    return result;
  };
  const result = await (canary?.read(signal) ?? readKeys(etcd, sources, signal))
    .then(deliver)
    .catch((error: unknown) => readFailureOf(error, etcd.endpoints));
  if (findings.size === 0) findings.add(await file.inspect(undefined));
  // The next render confirms a repair. Otherwise a file that keeps changing would cause reports forever.
  if (findings.has("foreign") || (findings.has("missing") && "reason" in result))
    progress.doubtFile();
  return result;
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
  const group = call.flags.string("canary");
  const canary =
    renderer === undefined || group === ""
      ? undefined
      : new CanaryMember({ etcd, group, sources, renderer, log, warn: log });
  const destination: Destination = {
    name: file.name,
    render: (progress) => renderWatched({ job, file, canary, signal }, progress),
    reload: (progress) => file.reload(() => progress.doubtFile()),
  };
  const follower = new Follower(destination, {
    etcd,
    sources,
    settleMs: call.flags.durationMs("settle"),
    report: renderer && { etcd, renderer, keepsRecord: !call.flags.bool("no-record") },
    canary,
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
