// The program's default input and output.
import { terminalSafeJson } from "../../base/index.ts";
import type { Call, SignalTrap, ProcessIo } from "../../io/command-line/index.ts";
import { LogOutput } from "./log-output.ts";

/** After `trapSignals`, a failed write must not change the exit code. */
let areSignalsTrapped = false;
const failed = new Set<NodeJS.WriteStream>();

function onWriteError(stream: NodeJS.WriteStream, error: NodeJS.ErrnoException): void {
  if (failed.has(stream)) return;
  failed.add(stream);
  const isClosedPipe = error.code === "EPIPE";
  if (!isClosedPipe) write("stderr", `Error: cannot write the output: ${error.message}\n`);
  if (areSignalsTrapped) return;
  if (!isClosedPipe) process.exit(1);
  exitBySigpipe();
}

/** Exits by SIGPIPE, as Unix programs usually do when their output pipe is closed. */
function exitBySigpipe(): void {
  // Node ignores that signal. Adding and removing a listener restores its default action.
  const nothing = (): void => {};
  process.on("SIGPIPE", nothing);
  process.off("SIGPIPE", nothing);
  process.kill(process.pid, "SIGPIPE");
}

let hasInput = false;
const used = new Set<NodeJS.WriteStream>();
/** Set by `treatOutputAsLog`. */
let logs: { stdout: LogOutput; stderr: LogOutput; exitsOnClosedPipe: boolean } | undefined;

function treatOutputAsLog({ exitsOnClosedPipe } = { exitsOnClosedPipe: false }): void {
  logs = { stdout: new LogOutput("stdout"), stderr: new LogOutput("stderr"), exitsOnClosedPipe };
}

/**
 * Writes to a stream, which is opened only at its first use, because opening one takes a twentieth
 * of the startup time.
 */
function write(name: "stdout" | "stderr", data: string | Uint8Array): void {
  if (data.length === 0) return;
  if (logs !== undefined) {
    logs[name].write(data);
    if (logs.exitsOnClosedPipe && logs[name].failure === "EPIPE") exitBySigpipe();
    return;
  }
  const stream = process[name];
  if (!used.has(stream)) {
    used.add(stream);
    stream.on("error", (error) => onWriteError(stream, error));
  }
  if (!failed.has(stream)) stream.write(data);
}

const signalNumbers = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;

function trapSignals(): SignalTrap {
  areSignalsTrapped = true;
  const controller = new AbortController();
  const names = Object.keys(signalNumbers) as (keyof typeof signalNumbers)[];
  let exitCode: number | undefined;
  const dispose = (): void => names.forEach((name) => process.off(name, onSignal));
  const onSignal = (name: keyof typeof signalNumbers): void => {
    dispose();
    exitCode = 128 + signalNumbers[name];
    controller.abort(new Error(`stopped by ${name}`));
  };
  for (const name of names) process.on(name, onSignal);
  return { signal: controller.signal, exitCode: () => exitCode, [Symbol.dispose]: dispose };
}

export const standardOutput = {
  out: (data: string | Uint8Array): void => write("stdout", data),
  err: (text: string): void => write("stderr", text),
  environment: process.env,
  trapSignals,
  treatOutputAsLog,
  isLogFailing: (): boolean => logs?.stderr.failure !== undefined,
  input: (): AsyncIterable<Uint8Array> => {
    hasInput = true;
    return process.stdin;
  },
  /** Resolves when all output is flushed. Closes standard input. */
  written: async (): Promise<void> => {
    // The writer may leave the pipe open, which would keep this process alive.
    if (hasInput) process.stdin.destroy();
    await Promise.all([...used].map((stream) => new Promise((done) => stream.write("", done))));
  },
} satisfies ProcessIo & { readonly written: () => Promise<void> };

/** Whether one of `quorate`'s commands was asked for JSON, by `--json` or by etcdctl's `-w json`. */
export const isJson = ({ flags }: Call): boolean =>
  flags.bool("json") || flags.string("write-out") === "json";

export const jsonLine = (value: unknown): string => `${terminalSafeJson(value)}\n`;
