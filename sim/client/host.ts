// The TypeScript client's port in a simulated world: its clock, its randomness and its connections.
import type { RandomSource } from "../../src/base/index.ts";
import type { Cancel, ClientHost, Connection } from "../../src/client/wire/index.ts";
import type { Endpoint } from "../../src/io/grpc-client/index.ts";
import { hold } from "../judge/violation.ts";
import type { World } from "../world.ts";
import { SimConnection } from "./connection.ts";

const dialMs = 2;
const dialTimeoutMs = 5000;

export class SimClientHost implements ClientHost {
  /** The cluster that the endpoints lead to. */
  world: World;
  readonly source: RandomSource;
  readonly connections = new Set<SimConnection>();
  /** Callbacks that have neither run nor been cancelled. */
  readonly timers = new Set<() => void>();
  /** While false, every dial is refused. */
  isReachable = true;
  /** Answers take this much longer, as behind a slow proxy. */
  answerDelayMs = 0;
  /** A new connection's greeting takes this much longer. */
  greetingDelayMs = 0;
  readonly #due: (() => void)[] = [];
  /** The first world. Its loop keeps the clients' time. */
  readonly #clock: World;
  /** How far the present world's clock is ahead of the first's. */
  #offsetUs = 0;

  constructor(world: World, source: RandomSource) {
    this.world = world;
    this.#clock = world;
    this.source = source;
  }

  nowMs(): number {
    return this.#clock.loop.nowUs / 1000;
  }

  random(): number {
    return this.source.below(1_000_000) / 1_000_000;
  }

  after(ms: number, fn: () => void): Cancel {
    const timer = (): void => fn();
    this.timers.add(timer);
    this.#clock.loop.after(ms * 1000, undefined, "client", () => this.#due.push(timer));
    return () => void this.timers.delete(timer);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((done) => void this.after(ms, done));
  }

  async dial(endpoint: Endpoint, signal?: AbortSignal): Promise<Connection> {
    await this.sleep(dialMs + this.greetingDelayMs);
    const member = this.world.members.find(({ name }) => endpoint.text === `${name}:2379`);
    if (member?.isReady !== true || !this.isReachable) throw new Error("connection refused");
    // The kernel of a frozen member accepts the connection, but the greeting takes the process.
    let hasGreeted = false;
    this.world.loop.after(0, member.process, "greeting", () => void (hasGreeted = true));
    for (let waitedMs = 0; !hasGreeted; waitedMs += dialMs) {
      if (signal?.aborted === true || waitedMs > dialTimeoutMs) throw new Error("i/o timeout");
      await this.sleep(dialMs);
    }
    if (!member.isReady) throw new Error("connection reset by peer");
    const connection = new SimConnection(this, endpoint, member);
    this.connections.add(connection);
    return connection;
  }

  /** Puts another cluster behind the same endpoints. Connections to the first one break. */
  replaceWorld(world: World): void {
    for (const connection of this.connections) connection.close();
    this.#offsetUs = world.loop.nowUs - this.#clock.loop.nowUs;
    this.world = world;
  }

  /** Steps until `work` has settled, and returns its result. Fails after `limitMs` of simulated time. */
  async runUntil<Result>(work: Promise<Result>, limitMs = 120_000): Promise<Result> {
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    work.then(settle, settle);
    for (let ms = 0; ms < limitMs && !isSettled; ms++) await this.step();
    hold(isSettled, "every program ends", () => `not in ${limitMs} ms`);
    return await work;
  }

  /** Runs the world for a millisecond, then the clients. Time stands still while their promises settle. */
  async step(): Promise<void> {
    const untilUs = this.#clock.loop.nowUs + 1000;
    this.#clock.runUntil(untilUs);
    if (this.world !== this.#clock) this.world.runUntil(untilUs + this.#offsetUs);
    for (const connection of this.connections) connection.noticeDeath();
    for (const timer of this.#due.splice(0)) {
      if (!this.timers.delete(timer)) continue;
      timer();
      await new Promise((done) => setImmediate(done));
    }
  }
}
