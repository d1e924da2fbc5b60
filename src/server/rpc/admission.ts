// Decides when a large answer may be made. A few are made at a time, so that they finish; the others
// wait and hold nothing. Clients take turns, and one that asks little goes first.
import type { ServerCall } from "../../io/grpc/index.ts";
import type { RoundClock } from "./time-slices.ts";

const MiB = 1024 * 1024;
/** Reads that scan the store at once. Light clients may add as many again. */
const scansMax = 2;
/** Answers of one client that are being made or sent. */
const answersPerClientMax = 4;
/** Every large answer holds its first piece and the piece that is being sent. */
const baseBytes = 2 * MiB;
/** An answer holds up to this much more if the budget allows, to avoid reading it twice. */
const optionalBytesMax = 31 * MiB;

export interface AnswerNeeds {
  /** A read scans the store at once. A write waits for the log, and its answer's size is estimated. */
  readonly kind: "read" | "write";
  /** The memory that it needs, apart from the pieces being sent. */
  readonly bytes: number;
  /** Called instead of `start` if the call ends while it waits. */
  readonly onDropped?: (() => void) | undefined;
}

interface Waiter extends AnswerNeeds {
  readonly call: ServerCall;
  readonly start: (permit: Permit) => void;
}

interface Client {
  readonly key: unknown;
  /** Connections of one client that ask alike share a group. */
  readonly group: unknown;
  readonly waiters: Set<Waiter>;
  admitted: number;
}

/** The memory reserved for one answer. */
export interface Permit {
  /** How much of the answer's body may stay in memory. */
  readonly heldBytesMax: number;
  /** Ends the scan, if any, and reduces the reservation to what the body still holds. */
  shrink(heldBytes: number): void;
  /** Reserves more, if that leaves enough for light clients. */
  grow(bytes: number): boolean;
  /** May be called more than once. */
  release(): void;
}

export class Admission {
  /** Bytes reserved by permits. */
  reservedBytes = 0;
  /** Calls that wait. */
  waiting = 0;
  /** True if a client that has no answer under way waits for memory. */
  isShort = false;
  readonly #bytesMax: number;
  readonly #clock: RoundClock;
  /** Clients with permits or waiters, in the order of their last admission. */
  readonly #clients = new Map<unknown, Client>();
  /** Answers under way, by group. */
  readonly #groups = new Map<unknown, number>();
  #scans = 0;
  #isDue = false;

  constructor(bytesMax: number, clock: RoundClock) {
    this.#bytesMax = bytesMax;
    this.#clock = clock;
  }

  /** Calls `start` now or when the call's turn has come, unless it is cancelled first. */
  admit(call: ServerCall, needs: AnswerNeeds, start: (permit: Permit) => void): void {
    const key = call.usage ?? call.peer.address;
    const client = this.#clients.get(key) ?? {
      key,
      group: call.usage?.group ?? key,
      waiters: new Set(),
      admitted: 0,
    };
    this.#clients.set(key, client);
    const waiter = { ...needs, call, start };
    if (this.waiting === 0 && this.#obstacle(client, waiter) === undefined) {
      return this.#start(client, waiter);
    }
    client.waiters.add(waiter);
    this.waiting++;
    if (call.usage !== undefined) call.usage.waitingCalls++;
    call.onCancel = () => {
      this.#dequeue(client, waiter);
      this.#drop(client, waiter);
      this.#admitLater();
    };
    this.#admitLater();
  }

  #obstacle(client: Client, waiter: Waiter): "turn" | "memory" | undefined {
    if (client.admitted >= answersPerClientMax) return "turn";
    const light = this.#isLight(client, waiter);
    if (waiter.kind === "read" && this.#scans >= (light ? 2 : 1) * scansMax) return "turn";
    // An answer that needs more than the whole budget runs alone.
    if (this.reservedBytes === 0) return undefined;
    const keptFree = light ? 0 : this.#bytesMax / (client.admitted === 0 ? 4 : 2);
    if (this.#freeBytes - baseBytes - waiter.bytes >= keptFree) return undefined;
    return client.admitted === 0 ? "memory" : "turn";
  }

  get #freeBytes(): number {
    return this.#bytesMax - this.reservedBytes;
  }

  #admitLater(): void {
    if (this.waiting === 0) this.isShort = false;
    if (this.#isDue || this.waiting === 0) return;
    this.#isDue = true;
    this.#clock.later(() => {
      this.#isDue = false;
      this.isShort = false;
      if (this.#admitOne(true) || this.#admitOne(false)) this.#admitLater();
    });
  }

  #admitOne(light: boolean): boolean {
    for (const client of this.#clients.values()) {
      const [waiter] = client.waiters;
      if (waiter === undefined || this.#isLight(client, waiter) !== light) continue;
      const obstacle = this.#obstacle(client, waiter);
      if (obstacle === "memory") this.isShort = true;
      // Smaller answers of heavy clients must not overtake a large one for ever.
      if (obstacle === "memory" && !light) return false;
      if (obstacle !== undefined) continue;
      this.#dequeue(client, waiter);
      this.#clients.delete(client.key);
      this.#clients.set(client.key, client);
      if (waiter.call.ended) this.#drop(client, waiter);
      else this.#start(client, waiter);
      return true;
    }
    return false;
  }

  #dequeue(client: Client, waiter: Waiter): void {
    if (!client.waiters.delete(waiter)) return;
    this.waiting--;
    const { call } = waiter;
    call.onCancel = undefined;
    if (call.usage !== undefined) call.usage.waitingCalls--;
  }

  #drop(client: Client, { onDropped }: Waiter): void {
    this.#forgetIfIdle(client);
    if (onDropped !== undefined) this.#clock.later(onDropped);
  }

  #forgetIfIdle(client: Client): void {
    if (client.admitted === 0 && client.waiters.size === 0) this.#clients.delete(client.key);
  }

  #isLight({ admitted, group }: Client, { call: { usage } }: Waiter): boolean {
    if (admitted > 0 || usage?.isLight === false) return false;
    return (this.#groups.get(group) ?? 0) <= answersPerClientMax;
  }

  #countAdmitted(client: Client, change: number): void {
    client.admitted += change;
    const count = (this.#groups.get(client.group) ?? 0) + change;
    if (count === 0) this.#groups.delete(client.group);
    else this.#groups.set(client.group, count);
  }

  #start(client: Client, { kind, bytes, start }: Waiter): void {
    let isScanning = kind === "read";
    let reserved = 0;
    const reserve = (total: number): void => {
      this.reservedBytes += total - reserved;
      reserved = total;
    };
    const shrinkTo = (total: number): void => {
      if (isScanning) this.#scans--;
      isScanning = false;
      reserve(Math.min(reserved, total));
      this.#admitLater();
    };
    this.#countAdmitted(client, 1);
    if (isScanning) this.#scans++;
    reserve(baseBytes + bytes);
    const spare = Math.max(0, Math.floor(this.#freeBytes / 3));
    const optional = isScanning ? Math.min(optionalBytesMax, spare) : 0;
    reserve(reserved + optional);
    start({
      heldBytesMax: MiB + optional,
      shrink: (heldBytes) => shrinkTo(baseBytes + heldBytes + (kind === "read" ? bytes : 0)),
      grow: (more) => {
        const fits = reserved > 0 && this.#freeBytes - more >= this.#bytesMax / 4;
        if (fits) reserve(reserved + more);
        return fits;
      },
      release: () => {
        if (reserved === 0) return;
        this.#countAdmitted(client, -1);
        this.#forgetIfIdle(client);
        shrinkTo(0);
      },
    });
  }
}
