// The TypeScript client's port in a simulated world: its clock, its randomness and its connections.
import type { RandomSource } from "../../src/base/index.ts";
import type { Cancel, ClientHost, Connection } from "../../src/client/wire/index.ts";
import type { Endpoint } from "../../src/io/grpc-client/index.ts";
import type { World } from "../world.ts";
import { SimConnection } from "./connection.ts";

const dialMs = 2;

export class SimClientHost implements ClientHost {
  readonly world: World;
  readonly random: RandomSource;
  readonly connections = new Set<SimConnection>();
  /** Callbacks that have neither run nor been cancelled. */
  readonly timers = new Set<() => void>();
  readonly #due: (() => void)[] = [];

  constructor(world: World, random: RandomSource) {
    this.world = world;
    this.random = random;
  }

  nowMs(): number {
    return this.world.loop.nowUs / 1000;
  }

  chance(): number {
    return this.random.below(1_000_000) / 1_000_000;
  }

  after(ms: number, fn: () => void): Cancel {
    const timer = (): void => fn();
    this.timers.add(timer);
    this.world.loop.after(ms * 1000, undefined, "client", () => this.#due.push(timer));
    return () => void this.timers.delete(timer);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((done) => void this.after(ms, done));
  }

  async dial(endpoint: Endpoint): Promise<Connection> {
    await this.sleep(dialMs);
    const member = this.world.members.find(({ name }) => endpoint.text === `${name}:2379`);
    if (member?.isReady !== true) throw new Error("connection refused");
    const connection = new SimConnection(this, endpoint, member);
    this.connections.add(connection);
    return connection;
  }

  /** Runs the world for a millisecond, then the clients. Time stands still while their promises settle. */
  async step(): Promise<void> {
    this.world.runUntil(this.world.loop.nowUs + 1000);
    for (const connection of this.connections) connection.noticeDeath();
    for (const timer of this.#due.splice(0)) {
      if (!this.timers.delete(timer)) continue;
      timer();
      await new Promise((done) => setImmediate(done));
    }
  }
}
