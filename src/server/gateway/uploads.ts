// Decides when the body of a long JSON request is read. What has arrived is charged to the byte
// account until the request has its response. The rest stays in its socket while it does not fit.
import type { ByteAccount, Holder, HolderOwner } from "../../io/byte-account/index.ts";
import type { Exchange } from "./exchange.ts";

/** A request of this length takes about as much memory as its call, and is not charged. */
export const freeUploadBytes = 2048;
/** A request of this length is scanned as it comes. */
const shortUploadBytes = 64 * 1024;

export interface UploadHost {
  readonly account: ByteAccount;
  /** Runs one step of a long request when the scheduler allows it. */
  readonly later: (step: () => void) => void;
}

export class Upload implements HolderOwner {
  readonly peer: { readonly address: string };
  /** Must end the call, and release the upload. */
  readonly evict: () => void;
  readonly #host: UploadHost;
  readonly #exchange: Exchange;
  readonly #holder: Holder;
  #heldBytes = 0;
  #missingBytes = 0;
  /** It waits for memory or for the scheduler. */
  #isWaiting = false;
  #isHeldBack = false;

  constructor(host: UploadHost, exchange: Exchange, evict: () => void) {
    this.#host = host;
    this.#exchange = exchange;
    this.#holder = host.account.open(this);
    this.peer = { address: exchange.remoteAddress };
    this.evict = evict;
  }

  get progress(): number | undefined {
    return this.#isWaiting || this.#missingBytes === 0 ? undefined : this.#heldBytes;
  }

  /** Bytes have arrived. Scanning them took time, so any that are missing wait for a later round. */
  update(heldBytes: number, missingBytes: number): void {
    this.#heldBytes = heldBytes;
    this.#missingBytes = missingBytes;
    // The buffer grows threefold. A complete request is also held decoded, and as a protobuf message.
    this.#holder.setReceived(3 * heldBytes);
    if (missingBytes === 0 || this.#isWaiting) return;
    if (heldBytes + missingBytes <= shortUploadBytes && this.#holder.fits(missingBytes)) return;
    this.#setWaiting(true);
    this.#host.later(() => this.#readOn());
  }

  /** Pauses or resumes reading, when the handler stops or starts taking requests. */
  holdBack(isHeldBack: boolean): void {
    this.#isHeldBack = isHeldBack;
    this.#setWaiting(this.#isWaiting);
  }

  /** May be called more than once. */
  release(): void {
    this.#missingBytes = 0;
    this.#holder.close();
    if (this.#isWaiting) this.#setWaiting(false);
  }

  #readOn(): void {
    const missing = this.#missingBytes;
    if (missing === 0 || this.#holder.fits(missing)) this.#setWaiting(false);
    else this.#holder.wait(missing, () => this.#readOn());
  }

  #setWaiting(isWaiting: boolean): void {
    this.#isWaiting = isWaiting;
    if (isWaiting || this.#isHeldBack) this.#exchange.pause();
    else this.#exchange.resume();
  }
}
