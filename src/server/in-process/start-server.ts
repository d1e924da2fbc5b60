import { nodeLog } from "../../io/host/node/index.ts";
import type { LogLevel } from "../../io/host/index.ts";
import { configFrom, parseFlags } from "../config/index.ts";
import { loadStart } from "../embed/index.ts";

const removedText = "the member has been permanently removed from the cluster";

/** etcd's flags without their dashes: `{ "data-dir": "db", "quota-backend-bytes": 2 ** 30 }`. */
export type Flags = Readonly<Record<string, string | number | boolean>>;

/** The options of {@link startServer}. */
export interface ServerOptions {
  /**
   * The same flags as the program `etcd` takes. Default: its defaults, but `log-level` is `error`.
   * An undefined value counts as absent.
   */
  readonly flags?: Readonly<Record<string, Flags[string] | undefined>>;
  /**
   * Gives up a start that waits, as for a quorum or a locked directory, and releases its ports and files.
   * It does not stop a member that has started.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called when the member stops after a disk failure or a broken invariant. By default the error is
   * thrown uncaught, which ends the process.
   */
  readonly onFailure?: (error: Error) => void;
}

/** A member that runs in this process. `await using` stops it at the end of the block. */
export interface RunningServer {
  /** The advertised client URLs, as `connect` of `quorate/client` takes them. */
  readonly endpoints: readonly string[];
  /** Resolves when the member has stopped, with the reason: `stop()`, or its removal from the cluster. */
  readonly stopped: Promise<"stopped" | "removed">;
  /** Waits for running calls, syncs the files and releases the ports. It may be called twice. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a member in this process, and resolves when it serves clients. It reads no `ETCD_*` variables
 * and installs no signal handlers.
 *
 * @throws If a flag is unknown or invalid, a port is taken, or the data directory cannot be opened.
 * The messages are etcd's. After an abort, it throws the signal's reason.
 *
 * @example
 * ```ts
 * import { startServer } from "quorate";
 * import { connect } from "quorate/client";
 *
 * const server = await startServer({ flags: { "data-dir": "app.etcd" } });
 * const etcd = connect({ endpoints: server.endpoints });
 * await etcd.put("greeting", "hello");
 * await etcd.close();
 * await server.stop();
 * ```
 */
export async function startServer(options: ServerOptions = {}): Promise<RunningServer> {
  const given = Object.entries(options.flags ?? {}).filter(
    ([, value]) => value !== undefined && value !== null,
  );
  const flags = { "log-level": "error", ...Object.fromEntries(given) };
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const config = configFrom(parseFlags(words, {}));
  const log = nodeLog({
    level: config.logLevel as LogLevel,
    format: config.logFormat,
    outputs: config.logOutputs,
    rotation: config.logRotation,
  });
  const { startServer: start } = await loadStart();
  const starting = new AbortController();
  let onRemoved = (): void => starting.abort(new Error(removedText));
  const running = await start(config, log, {
    fail: options.onFailure ?? throwUncaught,
    removed: () => onRemoved(),
    signal: AbortSignal.any([starting.signal, options.signal ?? starting.signal]),
  });
  const stopped = Promise.withResolvers<"stopped" | "removed">();
  let stopping: Promise<void> | undefined;
  const stopAs = (reason: "stopped" | "removed"): Promise<void> =>
    (stopping ??= running.stop().finally(() => stopped.resolve(reason)));
  const stop = (): Promise<void> => stopAs("stopped");
  onRemoved = (): void => {
    log.error(`${removedText}, and stops`);
    void stopAs("removed");
  };
  return {
    endpoints: config.advertiseClientUrls.map(({ text }) => text),
    stopped: stopped.promise,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

function throwUncaught(error: Error): void {
  setImmediate(() => {
    throw error;
  });
}
