// Limits concurrent dials to one address. Abandoned dials clog a slow server's accept queue, so few run
// at once, and only one after a failure. A dial outlives its call and serves the next one, as in Go's
// http.Transport.

/** The most concurrent dials to one address. */
export const dialsMax = 16;

/** A call that needs a connection. */
export interface Caller {
  /** Sends the request. */
  readonly begin: () => void;
  /** Whether the call can be queued. A streamed body cannot wait. */
  readonly waits: boolean;
}

/** A running dial, and the call that started it unless that call was aborted. */
export interface Dial {
  caller: Caller | undefined;
}

export class Dials {
  #open = 0;
  /** Callers that currently have a connection. */
  readonly #served = new Set<Caller>();
  readonly #dialling = new Set<Dial>();
  readonly #waiting = new Set<Caller>();
  #beginning: Caller | undefined;
  #hasFailed = false;

  get isIdle(): boolean {
    return this.#open + this.#served.size + this.#dialling.size + this.#waiting.size === 0;
  }

  /** Begins the call now, or when a connection or a dial becomes free. */
  enter(caller: Caller): void {
    if (!caller.waits || this.#isWritable()) this.#begin(caller);
    else this.#waiting.add(caller);
  }

  /** The caller no longer wants a connection. If it has one, `closed` and `leave` follow. */
  giveUp(caller: Caller): void {
    this.#waiting.delete(caller);
    for (const dial of this.#dialling) if (dial.caller === caller) dial.caller = undefined;
  }

  /** Releases the caller's connection, which is now idle or closed. */
  leave(caller: Caller): void {
    this.giveUp(caller);
    if (this.#served.delete(caller)) this.#beginMore();
  }

  dial(): Dial {
    const dial = { caller: this.#beginning };
    this.#dialling.add(dial);
    this.#beginning = undefined;
    return dial;
  }

  connected(dial: Dial): void {
    this.#dialling.delete(dial);
    this.#open++;
    this.#hasFailed = false;
    if (dial.caller !== undefined) this.#served.add(dial.caller);
    this.#beginMore();
  }

  failed(dial: Dial): void {
    this.#dialling.delete(dial);
    this.#hasFailed = true;
    this.#beginMore();
  }

  closed(): void {
    this.#open--;
    this.#beginMore();
  }

  #begin(caller: Caller): void {
    this.#beginning = caller;
    caller.begin();
    // A caller that did not dial got an idle connection.
    if (this.#beginning !== undefined) this.#served.add(caller);
    this.#beginning = undefined;
  }

  #isWritable(): boolean {
    const isOneFree = this.#served.size < this.#open;
    return isOneFree || this.#dialling.size < (this.#hasFailed ? 1 : dialsMax);
  }

  #beginMore(): void {
    for (const caller of this.#waiting) {
      if (!this.#isWritable()) return;
      this.#waiting.delete(caller);
      this.#begin(caller);
    }
  }
}
