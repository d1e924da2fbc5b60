// Derives the connection limit from the limit on open files. As in embed/etcd.go, 150 files are reserved.
import type { Log } from "../../../io/host/index.ts";
import { openFilesMax } from "../../../io/host/node/index.ts";
import type { Serving } from "./serving.ts";

const reservedFiles = 150;

/** Returns the connection limit of one client listener. Throws if the limit on open files is too low. */
export function connectionsMax(log: Log): number {
  const limit = openFilesMax();
  if (limit > reservedFiles) return limit - reservedFiles;
  log.fatal("file descriptor limit of etcd process is too low; please set higher", {
    limit,
    "recommended-limit": reservedFiles,
  });
  throw new Error(`file descriptor limit ${limit} is too low`);
}

interface Connection {
  destroy(): unknown;
}

type Serve = (serving: Serving) => void;

/** Clients that connect before the member is ready. They wait for it, or are cut off if it never is. */
export class EarlyClients {
  readonly #waiting = new Map<Connection, Serve>();
  #serving: Serving | undefined;

  constructor(ready: Promise<Serving>) {
    void ready.then((serving) => {
      this.#serving = serving;
      for (const serve of this.#waiting.values()) serve(serving);
      this.#waiting.clear();
    });
  }

  /** Undefined until the member is ready. */
  get serving(): Serving | undefined {
    return this.#serving;
  }

  serve(connection: Connection, serve: Serve): void {
    if (this.#serving === undefined) this.#waiting.set(connection, serve);
    else serve(this.#serving);
  }

  close(): void {
    for (const connection of this.#waiting.keys()) connection.destroy();
    this.#waiting.clear();
  }
}
