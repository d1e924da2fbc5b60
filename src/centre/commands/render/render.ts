// quorate render.
import { resolve } from "node:path";
import { equalBytes, escapeForTerminal } from "../../../base/index.ts";
import { isPermissionDenied } from "../../../client/index.ts";
import {
  type DeliveryProgress,
  type Destination,
  layersOf,
  type Layout,
  type Receiver,
  type RenderResult,
  type SettingsRead,
  SettingsReader,
} from "../../../client/settings/index.ts";
import { renderLayers, type RenderOptions } from "../../render/index.ts";
import { holdAmong, readAttempts, type Target, targetOfRead } from "../../rollout/index.ts";
import { OperationError } from "../../../connection/index.ts";
import { interruption } from "../../../terminal/connection/index.ts";
import { withEtcd } from "../../command-support/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import {
  type Layer,
  memoized,
  type Reading,
  reportedSourcesOf,
  statusesPrefixOf,
} from "../../../settings/index.ts";
import { fileProgram, writeFailureOf } from "./file-program.ts";
import { type HealthCheck, healthCheckOf } from "./health.ts";
import {
  checkOutputFlags,
  chosenFormatOf,
  refuseFlags,
  renderOptionsOf,
  selectionOf,
} from "./options.ts";
import { OutputFile } from "./output-file.ts";
import { identityOf, readingOf } from "./report.ts";
import { type ContentSource, Watcher, type WatchJob } from "./watcher.ts";

type Origin = "stored" | "canary";

interface Job extends WatchJob {
  /** The notes of the last render of the stored keys, and of a canary. They are not printed again. */
  readonly notes: Record<Origin, readonly string[]>;
}

interface Rendered {
  readonly content: Uint8Array;
  readonly revision: number;
}

/** Returns the name of the machine whose attempt holds these settings back. */
async function holderOf(
  { etcd, selection: { environment } }: Job,
  target: Target,
): Promise<string | undefined> {
  if (environment === undefined) return undefined;
  const attempts = await readAttempts(etcd, statusesPrefixOf(environment)).catch(
    (error: unknown) => {
      if (isPermissionDenied(error)) return [];
      throw error;
    },
  );
  return holdAmong(attempts, target, { place: "", proven: undefined })?.name;
}

export function render(call: Call): Promise<number | void> {
  const { flags } = call;
  checkOutputFlags(call);
  const format = chosenFormatOf(call);
  const selection = selectionOf(call, call.arguments, format === "raw" ? "key" : "prefix");
  // Mistakes in the flags are reported before the cluster is asked, as far as they can be known.
  if (selection.environment === undefined || format !== undefined) renderOptionsOf(call);
  const healthCheck = healthCheckOf(call);
  if (healthCheck === undefined) refuseFlags(call, ["min-healthy", "at-once"], "--health");
  const identity = identityOf(call, selection, {
    kind: "file",
    file: resolve(flags.string("output")),
  });
  if (flags.bool("watch")) call.treatOutputAsLog?.();
  if (flags.isChanged("check") && !flags.string("check").includes("QUORATE_FILE"))
    call.err(
      "warning: --check does not mention $QUORATE_FILE, so it may check the old file instead of the new one\n",
    );
  return withEtcd(call, async (etcd) => {
    const job: Job = { call, etcd, selection, identity, notes: { stored: [], canary: [] } };
    if (flags.string("output") === "") return call.out((await readContent(job)).content);
    if (!flags.bool("watch")) return writeOnce(job);
    return healthCheck === undefined ? watch(job) : watchInTurns(job, healthCheck);
  });
}

/** @throws OperationError if the definition does not suit the flags. It must not end a watcher. */
const optionsOf = memoized(({ call }: Job, { application }: Layout): RenderOptions => {
  try {
    return renderOptionsOf(call, application?.definition);
  } catch (error) {
    throw error instanceof ExitError ? new OperationError(error.message) : error;
  }
});

const renderedOf = memoized(renderLayers);

function contentOf(
  job: Job,
  layers: readonly Layer[],
  options: RenderOptions,
  origin: Origin,
): Uint8Array {
  const { content, notes } = renderedOf(layers, options);
  if (notes === job.notes[origin]) return content;
  const printed = new Set([...job.notes.stored, ...job.notes.canary]);
  for (const note of notes) if (!printed.has(note)) job.call.err(`${note}\n`);
  job.notes[origin] = notes;
  return content;
}

async function readContent(job: Job, signal?: AbortSignal): Promise<Target> {
  const read = await new SettingsReader(job.etcd, job.selection).read(signal);
  const { layout, keys } = read;
  const content = contentOf(job, layersOf(layout, keys), optionsOf(job, layout), "stored");
  return targetOfRead(read, { content, origin: "stored" });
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
  const target = await readContent(job, signal);
  const { content: present = new Uint8Array() } = await file.read();
  const wouldReplace = present.length > 0 && !equalBytes(present, target.content);
  const holder = wouldReplace ? await holderOf(job, target) : undefined;
  if (holder !== undefined)
    return job.call.err(
      `warning: ${file.name} is left as it is. The stored settings are held back, because ` +
        `${escapeForTerminal(holder)} has failed or vanished while it tried them\n`,
    );
  const { outcome, needsReload } = await update(job, file, target);
  if (outcome === "unchanged") job.call.err(`${file.name} is already up to date\n`);
  const failure = needsReload ? await file.reload() : undefined;
  if (failure !== undefined)
    throw new ExitError(
      1,
      failure,
      "the file is up to date. Run this command again to retry the reload",
    );
}

function sourceOf(job: Job, { layout }: SettingsRead): ContentSource {
  const options = optionsOf(job, layout);
  return {
    reading: readingOf(layout.sources, options),
    contentOf: (layers) => renderedOf(layers, options).content,
    note: (layers, origin) => void contentOf(job, layers, options, origin),
  };
}

async function renderWatched(
  { job, file, watcher }: { job: Job; file: OutputFile; watcher: Watcher },
  progress: DeliveryProgress,
): Promise<RenderResult> {
  const findings = new Set<"own" | "foreign" | "missing">();
  const result = await watcher.render(progress, (read) => {
    const accept: Receiver["accept"] = async (layers, origin) => {
      const content = contentOf(job, layers, optionsOf(job, read.layout), origin);
      findings.add(await file.inspect(content));
      return update(job, file, { content, revision: read.revision }).then(
        (updated) => ({ ...updated, content }),
        writeFailureOf,
      );
    };
    return { ...sourceOf(job, read), accept };
  });
  if (findings.size === 0) findings.add(await file.inspect(undefined));
  // The next render confirms a repair. Otherwise a file that keeps changing would cause reports forever.
  if (findings.has("foreign") || (findings.has("missing") && "reason" in result))
    progress.doubtFile();
  return result;
}

/** What a status says until the keys have been read. */
function firstReadingOf({ call, selection }: Job): Reading {
  if (selection.environment === undefined)
    return readingOf(selection.sources, renderOptionsOf(call));
  return { ...reportedSourcesOf([]), format: "", separator: "/", keepsCase: false };
}

function follow(job: Job, watcher: Watcher, destination: Destination): Promise<void> {
  // Node resets the SIGHUP disposition that nohup sets, so without a handler a logout would stop
  // the updates.
  process.on("SIGHUP", () => watcher.requestRender());
  job.call.err(`watching for changes to render into ${destination.name}\n`);
  return watcher.follow(destination, { reading: firstReadingOf(job) });
}

async function watch(job: Job): Promise<void> {
  const watcher = new Watcher(job);
  interruption().addEventListener("abort", () => watcher.stop());
  const file = await OutputFile.open(job.call, watcher.signal);
  await follow(job, watcher, {
    name: file.name,
    render: (progress) => renderWatched({ job, file, watcher }, progress),
    reload: (progress) => file.reload(() => progress.doubtFile()),
  });
}

/** A reload that is killed could leave the program stopped, so only a second signal interrupts a command. */
async function watchInTurns(job: Job, healthCheck: HealthCheck): Promise<void> {
  const watcher = new Watcher(job);
  const commands = new AbortController();
  interruption().addEventListener("abort", () => {
    watcher.stop();
    interruption().addEventListener("abort", () => commands.abort());
  });
  const file = await OutputFile.open(job.call, commands.signal);
  const rollout = watcher.rolloutOf(
    fileProgram(job.call, file, (environment) => healthCheck(environment, watcher.signal)),
  );
  const rolledOut = rollout.run(watcher.signal).finally(() => watcher.stop());
  const render = watcher.offering(rollout, (read) => sourceOf(job, read));
  const results = await Promise.allSettled([
    rolledOut,
    follow(job, watcher, { name: file.name, render }),
  ]);
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
