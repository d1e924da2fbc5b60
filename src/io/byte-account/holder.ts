import { assert } from "../../base/index.ts";

/** The call for which bytes are held. */
export interface HolderOwner {
  /**
   * A count that changes when the client sends or reads. It is undefined while the call does not wait
   * for its client.
   */
  readonly progress: number | undefined;
  /** Its client has no window to send, so its progress shows only when its system takes a further burst. */
  readonly readsInBursts?: boolean;
  /** Ends the call, because its client has stalled. This must close the holder. */
  evict(): void;
  /** Names the call in the log. */
  readonly path?: string;
  readonly peer?: { readonly address: string };
  /** Where its unread bytes are reported. */
  readonly usage?: { unreadBytes: number } | undefined;
}

/** What a holder needs of its account. */
export interface Ledger {
  charge(holder: Holder, change: number): void;
  chargeCache(holder: Holder, change: number): void;
  chargeShared(holder: Holder, shared: object, change: number): void;
  fits(holder: Holder, bytes: number): boolean;
  isCharged(shared: object): boolean;
  wait(holder: Holder, bytes: number, resume: () => void): () => void;
}

/** One call's part of the account. After `close` it holds nothing, whatever is set. */
export class Holder {
  readonly owner: HolderOwner;
  /** Newer holders have higher numbers. */
  readonly serial: number;
  /** All that it is charged for, except its cache. The account advances it. */
  bytes = 0;
  cachedBytes = 0;
  /** Its place in the account's list, while it has bytes. */
  index = 0;
  /** The owner's progress at the account's last check, and the checks for which it has not changed. */
  progress: number | undefined = undefined;
  idleChecks = 0;
  /** Frees the cache, when the account needs its memory. */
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

  /** Sets the bytes that wait in the transport for the client. */
  setUnread(bytes: number): void {
    if (this.#isClosed) return;
    const { usage } = this.owner;
    if (usage !== undefined) usage.unreadBytes += bytes - this.#unread;
    this.#ledger.charge(this, bytes - this.#unread);
    this.#unread = bytes;
  }

  /** Sets the bytes that the handler holds, such as an answer that it is building. */
  setHandlerBytes(bytes: number): void {
    if (this.#isClosed) return;
    this.#ledger.charge(this, bytes - this.#handlerBytes);
    this.#handlerBytes = bytes;
  }

  /** Sets the bytes that the handler could read again. This may call `dropCache` at once. */
  setCached(bytes: number): void {
    if (!this.#isClosed) this.#ledger.chargeCache(this, bytes - this.cachedBytes);
  }

  /** Holds bytes that other calls may hold too. The account counts them once. */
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

  /** Whether a message of this length may be received or made now. A `shared` one may be held already. */
  fits(bytes: number, shared?: object): boolean {
    return (
      this.#ledger.fits(this, bytes) || (shared !== undefined && this.#ledger.isCharged(shared))
    );
  }

  /** Calls `resume` in a later round, when such a message fits, unless the wait is cancelled or the holder closed. */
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
