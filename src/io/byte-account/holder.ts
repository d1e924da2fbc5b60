import { assert } from "../../base/index.ts";

/** The call that a `Holder` belongs to, as the account sees it. */
export interface HolderOwner {
  /**
   * A counter that changes when the client sends or reads. It is undefined while the call is not
   * waiting for its client, so that a call that waits for the member never counts as stalled.
   */
  readonly progress: number | undefined;
  /**
   * True if the protocol has no flow-control window, as in HTTP/1. The client's progress is then
   * visible only when its operating system accepts another burst of bytes.
   */
  readonly readsInBursts?: boolean;
  /** Resets the call because its client has stalled. The implementation must close the holder. */
  evict(): void;
  /** Identifies the call in the log, together with `peer`. */
  readonly path?: string;
  readonly peer?: { readonly address: string };
  /** The usage record to which the call's unread bytes are added. */
  readonly usage?: { unreadBytes: number } | undefined;
}

/** The part of `ByteAccount` that a `Holder` calls. */
export interface Ledger {
  charge(holder: Holder, change: number): void;
  chargeCache(holder: Holder, change: number): void;
  chargeShared(holder: Holder, shared: object, change: number): void;
  fits(holder: Holder, bytes: number): boolean;
  isCharged(shared: object): boolean;
  wait(holder: Holder, bytes: number, resume: () => void): () => void;
}

/** Tracks the memory of one call. `close` releases all of it, and later updates are ignored. */
export class Holder {
  readonly owner: HolderOwner;
  /** Newer holders have higher numbers. */
  readonly serial: number;
  /** The bytes charged to this holder, excluding its cache. The account maintains this field. */
  bytes = 0;
  cachedBytes = 0;
  /** The holder's position in the account's list. It is valid only while `bytes` is not zero. */
  index = 0;
  /** The owner's progress at the last check. `idleChecks` counts the checks since it last changed. */
  progress: number | undefined = undefined;
  idleChecks = 0;
  /** Set by the owner. The account calls it to free the cache when it needs the memory. */
  dropCache: (() => void) | undefined = undefined;
  readonly #ledger: Ledger;
  #received = 0;
  #unread = 0;
  #handlerBytes = 0;
  #shared: Map<object, { readonly bytes: number; uses: number }> | undefined;
  #cancelWaits: Set<() => void> | undefined;
  #isClosed = false;

  constructor(ledger: Ledger, owner: HolderOwner, serial: number) {
    this.#ledger = ledger;
    this.owner = owner;
    this.serial = serial;
  }

  /** Sets the bytes of the request that have arrived, and are still needed. */
  setReceived(bytes: number): void {
    if (this.#isClosed) return;
    this.#ledger.charge(this, bytes - this.#received);
    this.#received = bytes;
  }

  /** Sets the bytes that the transport has buffered because the client has not read them yet. */
  setUnread(bytes: number): void {
    if (this.#isClosed) return;
    const { usage } = this.owner;
    if (usage !== undefined) usage.unreadBytes += bytes - this.#unread;
    this.#ledger.charge(this, bytes - this.#unread);
    this.#unread = bytes;
  }

  /** Sets the bytes that the handler holds, such as a response that it is building. */
  setHandlerBytes(bytes: number): void {
    if (this.#isClosed) return;
    this.#ledger.charge(this, bytes - this.#handlerBytes);
    this.#handlerBytes = bytes;
  }

  /**
   * Sets the bytes that the handler caches and could read again. This may call `dropCache`
   * synchronously.
   */
  setCached(bytes: number): void {
    if (!this.#isClosed) this.#ledger.chargeCache(this, bytes - this.cachedBytes);
  }

  /** Charges for an object that other calls may also hold. The account counts it only once. */
  retain(shared: object, bytes: number): void {
    if (this.#isClosed) return;
    const known = (this.#shared ??= new Map()).get(shared);
    if (known !== undefined) return void known.uses++;
    this.#shared.set(shared, { bytes, uses: 1 });
    this.#ledger.chargeShared(this, shared, bytes);
  }

  release(shared: object): void {
    const known = this.#shared?.get(shared);
    if (known === undefined || --known.uses > 0) return;
    this.#shared!.delete(shared);
    this.#ledger.chargeShared(this, shared, -known.bytes);
  }

  /**
   * Returns true if a message of this length may be received or allocated now. A `shared` object
   * that is already charged always fits, because it takes no further memory.
   */
  fits(bytes: number, shared?: object): boolean {
    return (
      this.#ledger.fits(this, bytes) || (shared !== undefined && this.#ledger.isCharged(shared))
    );
  }

  /**
   * Calls `resume` asynchronously once a message of this length fits. Returns a function that
   * cancels the wait. Closing the holder also cancels it.
   */
  wait(bytes: number, resume: () => void): () => void {
    if (this.#isClosed) return () => {};
    const waits = (this.#cancelWaits ??= new Set());
    const cancel = this.#ledger.wait(this, bytes, () => {
      waits.delete(cancel);
      resume();
    });
    waits.add(cancel);
    return () => {
      waits.delete(cancel);
      cancel();
    };
  }

  close(): void {
    if (this.#isClosed) return;
    for (const cancel of this.#cancelWaits ?? []) cancel();
    for (const [shared, { bytes }] of this.#shared ?? []) {
      this.#ledger.chargeShared(this, shared, -bytes);
    }
    this.#shared = undefined;
    this.setCached(0);
    this.setReceived(0);
    this.setUnread(0);
    this.setHandlerBytes(0);
    this.#isClosed = true;
    assert(this.bytes === 0, "a call that has ended holds nothing", this.bytes);
  }
}
