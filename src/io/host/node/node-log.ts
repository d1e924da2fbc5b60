// The Log port, printing zap's keys in zap's order: level, ts, logger, caller, msg, fields.
import { closeSync, openSync, statSync, writeSync } from "node:fs";
import { isBug } from "../../../base/index.ts";
import type { Log, LogFields, LogLevel } from "../log.ts";
import { errorStack } from "./error-stack.ts";
import { localTime } from "./local-time.ts";
import { logPipe } from "./log-pipe.ts";
import { RotatingFile, type RotationOptions } from "./rotating-file.ts";
import { logCaller } from "./log-caller.ts";

export interface LogOptions {
  readonly level: LogLevel;
  readonly format: "json" | "console";
  /** default, stderr, stdout, systemd/journal, or file paths. */
  readonly outputs: readonly string[];
  /** How log files are rotated. */
  readonly rotation?: RotationOptions | undefined;
  /** Aborting it closes the log's files. Without it, they stay open until the process exits. */
  readonly closed?: AbortSignal;
}

// zap's production sampling, as etcd sets it: the first 100 of a message each second, then every
// 100th (client/pkg/logutil/zap.go).
const sampleFirst = 100;
const sampleEvery = 100;

/** zap's levels, from the least to the most urgent. */
const zapLevels: readonly string[] = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"];

export function nodeLog(options: LogOptions): Log {
  const put = destination(options, (lines) =>
    write("warn", "", "dropped log lines because the log reader was too slow", { lines }),
  );
  const least = zapLevels.indexOf(options.level);
  const sampler = new Sampler();
  const write = (level: LogLevel, name: string, message: string, fields: LogFields): void => {
    if (zapLevels.indexOf(level) < least || !sampler.take(level, message)) return;
    const line = {
      level,
      ts: microsecondTime(),
      ...(name !== "" && { logger: name }),
      caller: sampler.callerOf(level, message),
      msg: message,
      ...fields,
      ...stackField(level, fields["error"]),
    };
    put(`${JSON.stringify(line, printable)}\n`);
  };
  return named("", write, options.level === "debug");
}

/**
 * Returns the stack trace field for an error. As in zap, it is added at level `error` and above.
 * For a bug it is added at any level.
 */
function stackField(level: LogLevel, error: unknown): LogFields {
  if (!(error instanceof Error)) return {};
  const isGrave = zapLevels.indexOf(level) >= zapLevels.indexOf("error");
  return isGrave || isBug(error) ? { stacktrace: errorStack(error) } : {};
}

type Write = (level: LogLevel, name: string, message: string, fields: LogFields) => void;

function named(name: string, write: Write, debugging: boolean): Log {
  const at =
    (level: LogLevel) =>
    (message: string, fields: LogFields = {}): void =>
      write(level, name, message, fields);
  return {
    debug: at("debug"),
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    fatal: at("fatal"),
    named: (logger) => named(logger, write, debugging),
    debugging,
  };
}

/** Counts each message in the current second, and caches its caller. */
class Sampler {
  #second = 0;
  readonly #seen = new Map<string, number>();
  readonly #callers = new Map<string, string>();

  take(level: LogLevel, message: string): boolean {
    const second = Math.floor(performance.now() / 1000);
    if (second !== this.#second) {
      this.#second = second;
      this.#seen.clear();
      this.#callers.clear();
    }
    const key = level + message;
    const count = (this.#seen.get(key) ?? 0) + 1;
    this.#seen.set(key, count);
    return count <= sampleFirst || (count - sampleFirst) % sampleEvery === 0;
  }

  /**
   * A stack trace costs more than the rest of a log line, so it is captured only once a second per
   * message.
   */
  callerOf(level: LogLevel, message: string): string {
    const key = level + message;
    let caller = this.#callers.get(key);
    if (caller === undefined) this.#callers.set(key, (caller = logCaller()));
    return caller;
  }
}

/** 2006-01-02T15:04:05.000000Z, or with the local zone in place of the Z, such as +0100. */
function microsecondTime(): string {
  // Only the monotonic clock has microseconds, but it does not follow when the wall clock is set.
  const [wallMs, monotonicMs] = [Date.now(), performance.timeOrigin + performance.now()];
  const now = Math.abs(monotonicMs - wallMs) < 2 ? monotonicMs : wallMs;
  const micros = String(Math.floor((now % 1) * 1000)).padStart(3, "0");
  const { time, zone } = localTime(now);
  return `${time}${micros}${zone.replace(":", "")}`;
}

/** Errors are their messages; a uint64 is text, with all its digits. */
function printable(_key: string, value: unknown): unknown {
  if (value instanceof Error) return value.message;
  return typeof value === "bigint" ? String(value) : value;
}

/** Writes one line; may throw. */
type Sink = (line: string, json: string) => void;

type OnDropped = (lines: number) => void;

/**
 * Opens the log's outputs. Writes are synchronous, so that an exit right after a line does not lose
 * it.
 */
function destination(options: LogOptions, onDropped: OnDropped): (text: string) => void {
  const outputs = new Set(options.outputs.map((name) => (name === "default" ? "stderr" : name)));
  if (outputs.has("/dev/null")) return () => {};
  const sinks = [...outputs].map((output) => sinkOf(output, options, onDropped));
  return (text) => {
    const line = options.format === "console" ? consoleLine(text) : text;
    for (const sink of sinks) writeOrSkip(sink, line, text);
  };
}

function sinkOf(output: string, { rotation, closed }: LogOptions, onDropped: OnDropped): Sink {
  if (output === "stdout" || output === "stderr") {
    const pipe = logPipe(output);
    return (line) => pipe.write(line, onDropped);
  }
  if (output === "systemd/journal") return journalSink(onDropped);
  const file =
    rotation === undefined
      ? plainFile(output)
      : new RotatingFile(output, rotation, () => Date.now());
  closed?.addEventListener("abort", () => file.close(), { once: true });
  return (line) => {
    // The number of a closed descriptor may already belong to another file.
    if (closed?.aborted !== true) file.write(line);
  };
}

function plainFile(output: string): Pick<RotatingFile, "write" | "close"> {
  const file = openSync(output.startsWith("file://") ? new URL(output) : output, "a");
  return { write: (line) => void writeSync(file, line), close: () => closeSync(file) };
}

const journalSocket = "/run/systemd/journal/socket";
const priorities: Readonly<Record<string, number>> = { debug: 7, info: 6, warn: 4, error: 3 };
const criticalPriority = 2;

/**
 * The journal reads what its services write to stderr, with the priority in front (sd-daemon(3)):
 * Node has no Unix datagram sockets for the journal's native protocol.
 */
function journalSink(onDropped: OnDropped): Sink {
  if (statSync(journalSocket, { throwIfNoEntry: false }) === undefined) {
    throw new Error(
      `can't find journal (dial unixgram ${journalSocket}: connect: no such file or directory)`,
    );
  }
  const pipe = logPipe("stderr");
  return (line, json) => {
    const level = /^\{"level":"(\w+)"/.exec(json)?.[1] ?? "";
    pipe.write(`<${priorities[level] ?? criticalPriority}>${line}`, onDropped);
  };
}

function writeOrSkip(sink: Sink, line: string, json: string): void {
  try {
    sink(line, json);
  } catch {
    // The file's disk is full or broken. Keep serving without the line, as zap does.
  }
}

/** time, level, caller, message and the rest as JSON, separated by tabs. */
function consoleLine(json: string): string {
  const { level, ts, logger, caller, msg, ...rest } = JSON.parse(json) as Record<string, unknown>;
  const head = [ts, level, logger, caller, msg].filter((part) => part !== undefined);
  const fields = Object.keys(rest).length > 0 ? [JSON.stringify(rest)] : [];
  return `${[...head, ...fields].map(String).join("\t")}\n`;
}
