// quorate run.
import { basename } from "node:path";
import { equalBytes, errorText, escapeForTerminal } from "../../../base/index.ts";
import {
  type DeliveryProgress,
  layersOf,
  type Receiver,
  type SettingsRead,
  SettingsReader,
} from "../../../client/settings/index.ts";
import { type VariableOptions, variablesOf } from "../../render/index.ts";
import { OperationError } from "../../../connection/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { type Layer, memoized } from "../../../settings/index.ts";
import { escapeBytes } from "../../values/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { withEtcd } from "../../command-support/index.ts";
import { childProgram, environmentWith } from "./child-program.ts";
import { type Exit, exitLike, Foreground } from "./foreground.ts";
import { type HealthCheck, healthCheckOf } from "./health.ts";
import { refuseFlags, selectionOf, variableOptionsOf, wrongUsage } from "./options.ts";
import { programEnvironment } from "./program-environment.ts";
import { identityOf, readingOf } from "./report.ts";
import { type ContentSource, Watcher } from "./watcher.ts";

/** Without --watch, a program that ends within this time is a job, and leaves no status. */
const jobMsMax = 3000;

/** Linux's MAX_ARG_STRLEN, which counts `NAME=value` and a final zero byte. */
const variableBytesMax = 128 * 1024;

const namingOf = memoized((call: Call, { application }: SettingsRead["layout"]) =>
  variableOptionsOf(call, application?.definition),
);

const renderedOf = memoized((layers: readonly Layer[], naming: VariableOptions) => {
  const { variables, notes } = variablesOf(layers, naming);
  const large = variables.find(
    ({ name, value }) => Buffer.byteLength(`${name}=${value}\0`) > variableBytesMax,
  );
  if (large !== undefined)
    throw new OperationError(
      `the key "${escapeBytes(large.key)}" is too large for an environment variable, ` +
        "which is limited to 128 KiB. Use quorate render",
    );
  return {
    content: Buffer.from(JSON.stringify(variables.map(({ name, value }) => [name, value]))),
    notes,
  };
});

function contentSources(call: Call): (read: SettingsRead) => ContentSource {
  const printed = { stored: [] as string[], canary: [] as string[] };
  return ({ layout }) => {
    const naming = namingOf(call, layout);
    const reading = readingOf(layout.sources, { ...naming, format: "env", isAllStrings: false });
    return {
      reading: { ...reading, isEnvironment: true },
      contentOf: (layers) => renderedOf(layers, naming).content,
      note(layers, origin) {
        const { notes } = renderedOf(layers, naming);
        const known = new Set([...printed.stored, ...printed.canary]);
        for (const note of notes) if (!known.has(note)) call.err(`${note}\n`);
        printed[origin] = notes;
      },
    };
  };
}

/** A program that has just been started. */
interface Started {
  readonly call: Call;
  readonly watcher: Watcher;
  readonly child: Foreground;
  readonly base: NodeJS.ProcessEnv;
  readonly content: Uint8Array;
  readonly reading: ContentSource["reading"];
  readonly sourceOf: (read: SettingsRead) => ContentSource;
}

/** No failure of this process may end the program. */
const logFailure = (call: Call) => (error: unknown) =>
  call.err(`the settings are no longer followed: ${escapeForTerminal(errorText(error))}\n`);

/** Reports whether the program still has the current settings, until it exits. */
async function report(started: Started): Promise<void> {
  const { call, watcher, child, content, reading, sourceOf } = started;
  void child.exited.then(() => watcher.stop());
  void pause(jobMsMax, watcher.signal).then(() => watcher.signal.aborted || watcher.keepStatus());
  let isCurrent = true;
  const receiverOf = (read: SettingsRead, progress: DeliveryProgress): Receiver => {
    const source = sourceOf(read);
    const accept: Receiver["accept"] = async (layers) => {
      const wasCurrent = isCurrent;
      isCurrent = equalBytes(source.contentOf(layers), content);
      if (wasCurrent && !isCurrent)
        call.err("the settings have changed, so the program needs a restart\n");
      const { revision, version } = read;
      progress.rolloutIs(
        isCurrent ? undefined : { step: "needs-restart", revision, keyCounts: version.keyCounts },
      );
      return isCurrent ? { outcome: "delivered", content } : { outcome: "deferred" };
    };
    return { ...source, accept };
  };
  const render = (progress: DeliveryProgress) =>
    watcher.render(progress, (read) => receiverOf(read, progress));
  await watcher
    .follow({ name: "the program's status", render }, { reading })
    .catch(logFailure(call));
}

/** Restarts the program for each change, until it exits by itself or is told to stop. */
async function supervise(started: Started, healthCheck: HealthCheck | undefined): Promise<void> {
  const { call, watcher, child, reading, sourceOf } = started;
  watcher.keepStatus();
  const onExit = (): void => rollout.wake();
  const rollout = watcher.rolloutOf(childProgram(child, { ...started, healthCheck, onExit }));
  const destination = { name: "the program", render: watcher.offering(rollout, sourceOf) };
  const hasFinished = (): boolean =>
    rollout.hasBeenHealthy && child.exit?.kind === "code" && child.exit.code === 0;
  const hasExited = (): boolean => !child.stopRequest.aborted && !hasFinished();
  const followed = watcher.follow(destination, { reading, hasExited }).catch(logFailure(call));
  await rollout.run(child.stopRequest).catch(logFailure(call));
  await child.exited;
  // Whatever starts `run` again needs the port, and must not find a process with the old settings.
  if (!child.stopRequest.aborted) await child.end();
  watcher.stop();
  await followed;
}

export async function run(call: Call): Promise<number> {
  const prefixes = call.arguments.slice(0, call.countAtDash);
  const command = call.arguments.slice(prefixes.length);
  if (call.countAtDash === undefined || !command[0])
    wrongUsage(
      "expected --app and --env or prefixes, then --, then a command, as in: quorate run prod/ --allow PORT -- ./app\n" +
        "To start a server, use quorate serve",
    );
  const selection = selectionOf(call, prefixes, "prefix");
  const options = variableOptionsOf(call);
  if (options.allowed.length === 0 && options.envPrefix === "")
    wrongUsage(
      "specify which variables may be set, for example with --allow 'PORT,DB_*' or " +
        "--env-prefix APP_. Otherwise a key such as LD_PRELOAD could take over the program",
    );
  const { flags } = call;
  if (!flags.bool("watch")) refuseFlags(call, ["settle", "min-healthy"], "--watch");
  if (!flags.bool("watch") || !flags.isChanged("app") || flags.bool("no-report"))
    refuseFlags(call, ["at-once"], "--watch and --app, without --no-report");
  if (flags.durationMs("settle") < 0 || flags.durationMs("stop-timeout") < 0)
    wrongUsage("--settle and --stop-timeout cannot be negative");
  const healthCheck = healthCheckOf(call);
  // The arguments may contain a secret, so a status names only the program.
  const identity = identityOf(call, selection, {
    kind: "program",
    file: `run(${basename(command[0])})`,
  });
  call.treatOutputAsLog?.();
  const base = programEnvironment(call);
  const sourceOf = contentSources(call);
  const isFollowed = flags.bool("watch") || identity !== undefined;
  let child: Foreground | undefined;
  let exit: Exit;
  try {
    await withEtcd(call, async (etcd) => {
      const readStored = async () => {
        const read = await new SettingsReader(etcd, selection).read();
        const layers = layersOf(read.layout, read.keys);
        const { reading, contentOf, note } = sourceOf(read);
        const content = contentOf(layers);
        note(layers, "stored");
        return { read, reading, content };
      };
      const first = await readStored();
      const watcher = new Watcher({ call, etcd, selection, identity });
      const { reading, content } =
        identity === undefined
          ? first
          : await watcher.announce(first.read, first.reading, readStored);
      child = new Foreground(command, flags.durationMs("stop-timeout"));
      child.start(environmentWith(base, content));
      if (!isFollowed) return;
      const started = { call, watcher, child, base, content, reading, sourceOf };
      await (flags.bool("watch") ? supervise(started, healthCheck) : report(started));
    });
    exit = await child!.exited;
    if (!(await child!.stopped()))
      call.err("warning: some processes of the program are still running after --stop-timeout\n");
  } finally {
    child?.[Symbol.dispose]();
  }
  return exitLike(exit);
}
