// Determines whether the member behind one connection can serve requests. To a call, a frozen
// member, a member without a quorum and a dead connection all look the same: there is no response.
//
// A member starts as `ready`. It becomes `suspect` when a call has waited for stallMs, and `down`
// after another stallMs. It is `ready` again as soon as it responds to a call or probe that needs
// the leader.
//
// Two requests tell the cases apart. A probe is a linearizable MemberList, which succeeds only with
// a quorum. A ping is a serializable one, which any running member can serve, so a lost ping means
// a dead connection or process.
//
// stallMs is at least twice the round trip of the last ping, so a slow member does not count as
// down. A ping may also be queued behind other data, so a member stays `suspect` as long as bytes
// keep arriving from it.
import { Code } from "../../core/errors/index.ts";
import type { CallStatus, ClientCall } from "../../io/grpc-client/index.ts";
import { type Cancel, type Connection, type ClientHost, unref } from "./host.ts";
import { LagCheck } from "./lag-check.ts";
import { methods } from "./methods.ts";
import { isInterrupted, withKnownCode } from "./retry.ts";

/**
 * A member is probed when a call has had no response for this long, or for a fifth of its timeout
 * if that is shorter.
 */
const stallMsDefault = 200;
const stallMsMin = 20;
/** A write goes only to a member that has served within this time. */
const provenMs = 1000;
const probeIntervalMs = 200;
/** Longer than a member takes to give up on a read itself. */
const probeTimeoutMs = 10_000;
/** While calls are made over a slow connection, its round trip is measured again this often. */
const sampleMs = 1000;

/**
 * The lowest upload speed that is assumed while the server has not acknowledged more data: 1
 * Mbit/s.
 */
const uploadBytesPerMsMin = 125;

export interface HealthDeps {
  readonly host: ClientHost;
  /** Returns the metadata of a probe, with the current token. */
  readonly metadata: () => Readonly<Record<string, string>>;
  /** Called when the state has changed, or when another probe may be sent. */
  readonly onChange: () => void;
  /** Called when the member does not even respond to a ping. */
  readonly onSilent: () => void;
}

/** A call that can be moved to another member. */
export interface Movable {
  move(): void;
}

export class Health {
  readonly connection: Connection;
  readonly movable = new Set<Movable>();
  state: "ready" | "suspect" | "down" = "ready";
  /** Why the member is down. */
  error: string | undefined;
  readonly #deps: HealthDeps;
  readonly #lagCheck: LagCheck;
  #servedMs = -Infinity;
  /** The round trip of the last ping, and when that was sent. */
  #roundTripMs: number;
  #sampledMs = -Infinity;
  /** How long the most urgent call waits before its member is probed, if the connection is fast. */
  #wantedStallMs = stallMsDefault;
  #openCalls = 0;
  /** The size of the open calls' requests. */
  #requestBytes = 0;
  #pingedMs = 0;
  #wasLate = false;
  /** When the member must have responded, or Infinity while nothing is waiting. */
  #dueMs = Infinity;
  /** One timer serves all calls. It may fire before `#dueMs`, and is then set again. */
  #timer: { readonly atMs: number; readonly cancel: Cancel } | undefined;
  #cancelProbe: Cancel | undefined;
  #cancelPing: Cancel | undefined;
  #isClosed = false;

  /**
   * `replaced` is a connection that was given up as silent. It may only have been slow, so this one waits
   * twice as long.
   */
  constructor(connection: Connection, deps: HealthDeps, replaced?: Health) {
    this.connection = connection;
    this.#deps = deps;
    this.#roundTripMs = replaced === undefined ? 0 : Math.min(replaced.#stallMs, probeTimeoutMs);
    this.#lagCheck = new LagCheck({
      host: deps.host,
      metadata: deps.metadata,
      // It does not require a leader, so that it waits through an election.
      ask: (metadata, done) => this.#ask({ linearizable: true }, done, metadata),
      onLate: () => {
        this.expectAnswer();
        this.probe();
      },
    });
  }

  /** Describes a probe without a response. The last ping tells whether the member is running. */
  get #stallText(): string {
    if (this.#sampledMs !== this.#pingedMs) return "the member is not responding";
    return "the member is not responding to linearizable requests: it is behind, or has no quorum";
  }

  get #stallMs(): number {
    return Math.max(this.#wantedStallMs, 2 * this.#roundTripMs);
  }

  /** After this long without receiving bytes, a connection or a response counts as stalled. */
  get quietMsMax(): number {
    return 2 * this.#stallMs;
  }

  /**
   * How much longer the outstanding ping may be excused as queued behind other data. It is 0 or
   * less if it may not.
   */
  get #busyMs(): number {
    const { quietMs = Infinity } = this.connection;
    if (this.#cancelPing === undefined) return 0;
    // A server acknowledges an upload only in steps. One that has done so since the ping is not frozen.
    const wasHeard = this.#deps.host.nowMs() - quietMs > this.#pingedMs;
    return (
      this.quietMsMax +
      (wasHeard ? Math.floor(this.#requestBytes / uploadBytesPerMsMin) : 0) -
      quietMs
    );
  }

  get isProven(): boolean {
    return this.state === "ready" && this.#deps.host.nowMs() - this.#servedMs < provenMs;
  }

  get isProbing(): boolean {
    return this.#cancelProbe !== undefined;
  }

  get isSilent(): boolean {
    return this.state === "down" && this.#cancelPing !== undefined && this.#busyMs <= 0;
  }

  /** Records that a request was sent, so that a response is expected soon. */
  expectAnswer(timeoutMs = Infinity): void {
    if (this.state !== "ready") return;
    const wantedMs = Math.max(stallMsMin, Math.min(stallMsDefault, timeoutMs / 5));
    const nowMs = this.#deps.host.nowMs();
    if (2 * this.#roundTripMs > stallMsDefault && nowMs - this.#sampledMs > sampleMs) this.#ping();
    const dueMs = nowMs + Math.max(wantedMs, 2 * this.#roundTripMs);
    if (dueMs >= this.#dueMs) return;
    this.#wantedStallMs = wantedMs;
    this.#setDue(dueMs);
  }

  callBegan(requestBytes: number, timeoutMs: number | undefined): void {
    this.#openCalls++;
    this.#requestBytes += requestBytes;
    this.expectAnswer(timeoutMs);
  }

  callEnded(requestBytes: number): void {
    this.#openCalls--;
    this.#requestBytes -= requestBytes;
  }

  /** Records a response that a member without a quorum could also have given. */
  answered(): void {
    if (this.state === "ready" && this.#openCalls === 0 && !this.isProbing) this.#dueMs = Infinity;
  }

  /**
   * Records a response that required a quorum. Calls that are still open get at least `waitMs`
   * more.
   */
  served(waitMs = 0): void {
    const nowMs = this.#deps.host.nowMs();
    const wasProven = this.state === "ready" && nowMs - this.#servedMs < provenMs;
    this.#servedMs = nowMs;
    this.state = "ready";
    this.error = undefined;
    this.#setDue(this.#openCalls > 0 ? nowMs + Math.max(waitMs, this.#stallMs) : Infinity);
    if (!wasProven) this.#deps.onChange();
  }

  /** Takes the member out of use until it serves again. */
  failed(error: string): void {
    this.state = "down";
    this.error = error;
    this.#deps.onChange();
  }

  /** Asks the member whether it can serve, unless a probe is open or has just failed. */
  probe(timeoutMs?: number): void {
    if (this.#cancelProbe !== undefined || this.#isClosed) return;
    this.expectAnswer(timeoutMs);
    this.#cancelProbe = this.#ask({ linearizable: true }, (status) => {
      this.#cancelProbe = undefined;
      // A rejection, such as for a missing permission, also shows that the member works.
      if (!isInterrupted(status)) return this.served(provenMs);
      // This timer keeps the process alive for calls that wait without a deadline.
      this.#cancelProbe = this.#deps.host.after(probeIntervalMs, () => this.#allowProbe());
      this.failed(status.message);
    });
  }

  /** Has the member probed if it does not show soon that it is up to date. */
  checkLag(): void {
    if (this.state === "ready" && !this.#isClosed) this.#lagCheck.start();
  }

  probeAgain(): void {
    this.#cancelProbe?.();
    this.#cancelPing?.();
    this.#cancelProbe = this.#cancelPing = undefined;
    this.#roundTripMs = 0;
    this.probe();
  }

  close(): void {
    this.#isClosed = true;
    this.#lagCheck.stop();
    this.#timer?.cancel();
    this.#cancelProbe?.();
    this.#cancelPing?.();
  }

  #allowProbe(): void {
    this.#cancelProbe = undefined;
    this.#deps.onChange();
  }

  #setDue(dueMs: number): void {
    this.#dueMs = dueMs;
    if (dueMs >= (this.#timer?.atMs ?? Infinity) || this.#isClosed) return;
    const { host } = this.#deps;
    this.#timer?.cancel();
    const cancel = host.after(Math.ceil(dueMs - host.nowMs()), () => this.#checkDue(), unref);
    this.#timer = { atMs: dueMs, cancel };
  }

  #checkDue(): void {
    this.#timer = undefined;
    const nowMs = this.#deps.host.nowMs();
    if (nowMs < this.#dueMs) return this.#setDue(this.#dueMs);
    if (this.state === "ready") {
      this.state = "suspect";
      this.#setDue(nowMs + this.#stallMs);
      this.probe();
      this.#ping();
      return this.#deps.onChange();
    }
    // After a blocked event loop, timers run before the sockets are read.
    this.#wasLate = !this.#wasLate && nowMs - this.#dueMs > this.#stallMs / 2;
    const busyMs = this.#wasLate ? stallMsMin : this.#busyMs;
    if (busyMs > 0) return this.#setDue(nowMs + Math.min(busyMs, this.#stallMs));
    this.#dueMs = Infinity;
    this.failed(this.error ?? this.#stallText);
    if (this.isSilent) this.#deps.onSilent();
  }

  #ping(): void {
    if (this.#cancelPing !== undefined || this.#isClosed) return;
    const sentMs = this.#deps.host.nowMs();
    this.#pingedMs = sentMs;
    this.#cancelPing = this.#ask({ linearizable: false }, (status) => {
      this.#cancelPing = undefined;
      if (isInterrupted(status)) return;
      const stallMs = this.#stallMs;
      this.#roundTripMs = this.#deps.host.nowMs() - sentMs;
      this.#sampledMs = sentMs;
      // Extend the probe's time too, because its response was queued behind the same data.
      if (this.state === "suspect") this.#setDue(Math.max(this.#dueMs, sentMs + this.#stallMs));
      // The member may only have paused. A second ping distinguishes that from a slow connection.
      if (this.#roundTripMs > stallMs) this.#ping();
    });
  }

  #ask(
    request: { linearizable: boolean },
    done: (status: CallStatus) => void,
    metadata: Readonly<Record<string, string>> = {
      ...this.#deps.metadata(),
      ...(request.linearizable && requireLeader),
    },
  ): Cancel {
    const { host } = this.#deps;
    const { path, encode, make } = methods.memberList;
    let isOver = false;
    const cancel = (): void => {
      isOver = true;
      cancelTimer();
      call.cancel();
    };
    const onEnd = (status: CallStatus): void => {
      if (isOver) return;
      isOver = true;
      cancelTimer();
      done(withKnownCode(status));
    };
    const expire = (): void => {
      if (this.#busyMs > 0) return void (cancelTimer = host.after(probeTimeoutMs, expire, unref));
      cancel();
      done({ code: Code.DeadlineExceeded, message: this.#stallText });
      if (request.linearizable) this.#ping();
    };
    let cancelTimer = host.after(probeTimeoutMs, expire, unref);
    const call: ClientCall = this.connection.open({ path, metadata }, { onMessage() {}, onEnd });
    call.sendLast(encode(make(request)));
    return cancel;
  }
}

/** With this metadata, a member that has no leader rejects a call, and cancels a stream. */
export const requireLeader = { hasleader: "true" } as const;
