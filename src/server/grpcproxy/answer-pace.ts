// Lets a member send an answer only as fast as the proxy's client reads it. The call's window to the member
// is all that the proxy holds of it. Beyond the first window, it is borrowed from the byte account.
import type { ByteAccount, Holder } from "../../io/byte-account/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { PacedCall, Pacer } from "../../io/grpc-client/index.ts";

/** What a member may send on each call without being asked. */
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

  /** The answer that was collected is now with the transport, which is charged for it. */
  onDelivered(): void {
    if (this.#isHolding) this.#call.holder!.setHandlerBytes(0);
    this.#isHolding = false;
  }

  close(): void {
    this.#keep(0);
  }

  /** A layer needs this answer whole. Like an upload, it is charged as it arrives, and its rest must fit. */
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
