// Lets a member send a response only as fast as the proxy's client reads it.
//
// The flow-control window of the call to the member bounds how much of the response the proxy
// buffers. Any window beyond the initial one is borrowed from the byte account.
import type { ByteAccount, Holder } from "../../io/byte-account/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { PacedCall, Pacer } from "../../io/grpc-client/index.ts";

/** The initial flow-control window of each call to a member. */
export const firstWindowBytes = 64 * 1024;

export class AnswerPace implements Pacer {
  readonly #call: ServerCall;
  readonly #account: ByteAccount;
  #upstream: PacedCall | undefined;
  #borrowedBytes = 0;
  #isHolding = false;
  #waitsForMemory = false;

  constructor(call: ServerCall, account: ByteAccount) {
    this.#call = call;
    this.#account = account;
    call.onDrain = () => this.#upstream?.refill();
  }

  windowFor(upstream: PacedCall, wantedBytes: number): number {
    this.#upstream = upstream;
    const { bufferedBytes, holder, ended } = this.#call;
    if (ended) return 0;
    const mayGoOn = upstream.missingBytes === 0 || this.#mayCollect(upstream, holder!);
    const fullBytes = mayGoOn ? this.#borrow(wantedBytes) : 0;
    // What the member may still send stays borrowed, because a window cannot be taken back.
    this.#keep(Math.max(fullBytes, upstream.receiveWindow) - firstWindowBytes);
    return Math.max(0, fullBytes - bufferedBytes);
  }

  /**
   * Releases the charge for a collected response. The transport now has it, and is charged instead.
   */
  onDelivered(): void {
    if (this.#isHolding) this.#call.holder!.setHandlerBytes(0);
    this.#isHolding = false;
  }

  close(): void {
    this.#keep(0);
  }

  /**
   * Returns true if more may arrive of a response that some layer needs as a whole. Like an upload,
   * it is charged as it arrives, and continues only while the rest fits into the memory budget.
   */
  #mayCollect({ heldBytes, missingBytes }: PacedCall, holder: Holder): boolean {
    this.#isHolding = true;
    holder.setHandlerBytes(heldBytes);
    if (this.#waitsForMemory) return false;
    if (heldBytes + missingBytes <= firstWindowBytes || holder.fits(missingBytes)) return true;
    this.#waitsForMemory = true;
    holder.wait(missingBytes, () => {
      this.#waitsForMemory = false;
      this.#upstream!.refill();
    });
    return false;
  }

  /** Returns the widest window up to `wantedBytes` that the account allows. */
  #borrow(wantedBytes: number): number {
    for (let bytes = wantedBytes; bytes > firstWindowBytes; bytes /= 2) {
      const more = Math.max(0, bytes - firstWindowBytes - this.#borrowedBytes);
      if (!this.#account.lendWindow(more)) continue;
      this.#borrowedBytes += more;
      return bytes;
    }
    return firstWindowBytes;
  }

  #keep(bytes: number): void {
    const spare = Math.max(0, this.#borrowedBytes - Math.max(0, bytes));
    this.#account.returnWindow(spare);
    this.#borrowedBytes -= spare;
  }
}
