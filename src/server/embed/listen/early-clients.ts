// Clients that connect before the member is ready. They wait for it, or are cut off if it never is.
import type { Serving } from "./serving.ts";

interface Connection {
  destroy(): unknown;
}

type Serve = (serving: Serving) => void;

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
