// One run of a member inside its process. Damage or removal aborts a run as if the process were
// killed, and a new run follows.
import { join } from "node:path";
import { Fence, type Host, type Log } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";
import { Healer, type Repair } from "../../extensions/healing/index.ts";
import { walDirectoryOf } from "../../start/index.ts";
import type { OutsideFiles } from "./outside-files.ts";

export interface RunDeps {
  readonly config: Config;
  readonly log: Log;
  readonly host: Host;
  readonly outside: OutsideFiles;
  /** Called when the member has stopped permanently. */
  readonly fail: (error: Error) => void;
}

/** Why a run has ended. Without damage, the autopilot has ended it. */
export interface RunEnd {
  readonly repair: Repair | undefined;
}

export class MemberRun {
  readonly fence = new Fence();
  /** Its timers, files and locks end with the run. */
  readonly host: Host;
  readonly outside: OutsideFiles;
  readonly healer: Healer;
  readonly #closers: (() => unknown)[] = [];
  readonly #end = Promise.withResolvers<RunEnd>();
  readonly #fail: RunDeps["fail"];
  #isAborted = false;

  constructor(
    { config, log, host, outside, fail }: RunDeps,
    mayRepair: () => boolean,
    found?: Repair,
  ) {
    this.host = { ...host, clock: this.fence.clock(host.clock), disk: this.fence.disk(host.disk) };
    this.outside = outside;
    this.#fail = fail;
    const deps = {
      ...config,
      ...this.host,
      log,
      directory: join(config.dataDirectory, "member"),
      walDirectory: walDirectoryOf(config),
      hasBackup: config.backup !== undefined,
      get isEnabled() {
        return config.heals && mayRepair();
      },
    };
    this.healer = new Healer(deps, found);
  }

  /** Resolves when this run has ended and another should follow. */
  get ended(): Promise<RunEnd> {
    return this.#end.promise;
  }

  /** Aborts the run, so that the next one begins. */
  readonly restart = (): void => {
    this.abort();
    this.#end.resolve({ repair: undefined });
  };

  /** Registers functions for an abort to call. Sockets and threads need this; `host` covers the rest. */
  onAbort(...closers: (() => unknown)[]): void {
    this.#closers.push(...closers);
    if (this.#isAborted) this.abort();
  }

  /** Returns `part`, and closes it if the run is aborted. */
  closeOnAbort<Part extends { close(): unknown }>(part: Part): Part {
    this.onAbort(() => part.close());
    return part;
  }

  /** Reports a fatal error of the member. */
  readonly fail = (error: Error): void => {
    if (!this.endsForRepair(error)) this.#fail(error);
  };

  /** Aborts the run if `error` is damage that a repair can fix. Errors of an aborted run are ignored. */
  endsForRepair(error: unknown): boolean {
    if (this.#isAborted) return true;
    const repair = this.healer.diagnose(error);
    if (repair === undefined) return false;
    this.abort();
    this.#end.resolve({ repair });
    return true;
  }

  /** Closes everything and waits for nothing. No client or peer gets a response after this call. */
  abort(): void {
    this.#isAborted = true;
    for (const close of this.#closers.splice(0).toReversed()) void quietly(close);
    this.fence.close();
  }
}

async function quietly(close: () => unknown): Promise<void> {
  try {
    await close();
  } catch {
    // A part of a damaged member may fail while it closes. The other parts must close anyway.
  }
}
