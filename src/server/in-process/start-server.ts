import { nodeLog } from "../../io/host/node/index.ts";
import type { LogLevel } from "../../io/host/index.ts";
import { configFrom, parseFlags } from "../config/index.ts";
import { loadStart } from "../embed/index.ts";

/** etcd's flags without their dashes: `{ "data-dir": "db", "quota-backend-bytes": 2 ** 30 }`. */
export type Flags = Readonly<Record<string, string | number | boolean>>;

export interface ServerOptions {
  readonly flags?: Flags;
  /**
   * Called when the member stops after a disk failure or a broken invariant. By default the error is
   * thrown uncaught, which ends the process.
   */
  readonly onFailure?: (error: Error) => void;
}

export interface RunningServer {
  /** Where clients find it. */
  readonly endpoints: readonly string[];
  /** Lets calls under way end, writes the log and closes everything. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a member, which is ready when this answers. Its log is silent below errors, unless `log-level` says
 * otherwise. Environment variables are left to the program `etcd`. Throws what is wrong with a flag.
 */
export async function startServer(options: ServerOptions = {}): Promise<RunningServer> {
  const flags: Flags = { "log-level": "error", ...options.flags };
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const config = configFrom(parseFlags(words, {}));
  const log = nodeLog({
    level: config.logLevel as LogLevel,
    format: config.logFormat,
    outputs: config.logOutputs,
    rotation: config.logRotation,
  });
  const { startServer: start } = await loadStart();
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= running.stop());
  const fail = options.onFailure ?? throwAlone;
  const running = await start(config, log, { fail, removed: () => void stop() });
  return {
    endpoints: config.advertiseClientUrls.map(({ text }) => text),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

function throwAlone(error: Error): void {
  setImmediate(() => {
    throw error;
  });
}
