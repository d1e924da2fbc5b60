// The simulated machines, their network, a client that writes continuously, and the invariant checker.
import { encodeUtf8, type RandomSource, seededRandom } from "../../src/base/index.ts";
import { EtcdError } from "../../src/core/errors/index.ts";
import { encodePutRequest, makePutRequest } from "../../src/core/proto/index.ts";
import { type Log, type LogFields, silentLog } from "../../src/io/host/index.ts";
import type { AutopilotSettings } from "../../src/server/extensions/autopilot/index.ts";
import { Violation } from "../judge/violation.ts";
import { Loop, runEvent } from "../loop.ts";
import { Network } from "../network/network.ts";
import { faultlessNetwork, type NetworkPlan, seedFor } from "../plan.ts";
import { Judge } from "./judge.ts";
import { Machine, type Site } from "./machine.ts";

const writeIntervalMs = 400;
const pollMs = 250;

export interface FleetOptions {
  readonly seed: number;
  readonly settings: AutopilotSettings;
  readonly network?: NetworkPlan;
  readonly trace?: ((line: string) => void) | undefined;
}

export class Fleet implements Site {
  readonly loop = new Loop();
  readonly judge = new Judge(this.loop);
  readonly random: RandomSource;
  readonly settings: AutopilotSettings;
  readonly machines: readonly Machine[];
  /**
   * The machines of a staging cluster: one for a copy of each of `machines`, and two with other
   * names. The judge and the client do not know them.
   */
  readonly copies: readonly Machine[];
  readonly network: Network;
  readonly isNetworkFaultless: boolean;
  /** Whether the client writes. */
  writes = true;
  readonly #trace: FleetOptions["trace"];
  readonly #all: readonly Machine[];
  #writes = 0;

  constructor({ seed, settings, network = faultlessNetwork, trace }: FleetOptions) {
    this.random = seededRandom(seedFor(seed, "autopilot"));
    this.settings = settings;
    this.#trace = trace;
    this.machines = Array.from("abcde", (name, index) => new Machine(index, name, this));
    this.copies = Array.from(
      "abcdexy",
      (name, index) => new Machine(this.machines.length + index, name, this),
    );
    this.#all = [...this.machines, ...this.copies];
    this.network = new Network(this.loop, this.random, network, this.#all);
    this.isNetworkFaultless = network === faultlessNetwork;
    this.#write();
  }

  /** A copy that advertises its original's address gets no connections, even while the original is down. */
  at(url: string): Machine | undefined {
    const owners = this.machines.some((one) => one.url === url) ? this.machines : this.copies;
    return owners.find((one) => one.url === url && one.life !== undefined);
  }

  named(names: string): Machine[] {
    return Array.from(names, (name) => this.machines.find((one) => one.name === name)!);
  }

  /** The value of --initial-cluster for these names, at their present addresses. */
  listOf(names: string): string {
    return String(this.named(names).map(({ name, url }) => `${name}=${url}`));
  }

  note(text: string): void {
    this.#trace?.(`${(this.loop.nowUs / 1e6).toFixed(3)} ${text}`);
  }

  logOf(machine: Machine): Log {
    const name = this.copies.includes(machine) ? `copy of ${machine.name}` : machine.name;
    const line = (message: string, fields?: LogFields): void => {
      const { member, what, reason, error } = fields ?? {};
      this.note(
        `  ${name}: ${[message, member, what ?? reason, error].filter(Boolean).join(": ")}`,
      );
    };
    return { ...silentLog, info: line, warn: line, error: line };
  }

  after(ms: number, run: () => void): void {
    this.loop.after(ms * 1000, undefined, "operator", run);
  }

  pass(ms: number): void {
    const untilUs = this.loop.nowUs + ms * 1000;
    for (let event = this.loop.next(untilUs); event; event = this.loop.next(untilUs)) {
      const { owner } = event;
      try {
        runEvent(event);
      } catch (error) {
        if (error instanceof Violation) throw error;
        const copy = owner && this.copies.find(({ process }) => process === owner);
        copy?.kill({ power: false });
        if (owner?.isDead !== true) {
          throw new Violation("a member never stops by itself", String(error), error);
        }
      }
      const machine = owner && this.machines.find(({ process }) => process === owner);
      if (machine !== undefined) this.judge.observe(machine);
    }
    this.loop.nowUs = untilUs;
  }

  /** Runs the simulation until the condition holds. Returns false after `limitMs`. */
  passUntil(holds: () => boolean, limitMs: number): boolean {
    for (let ms = 0; ms < limitMs && !holds(); ms += pollMs) this.pass(pollMs);
    return holds();
  }

  #write(): void {
    this.after(writeIntervalMs, () => this.#write());
    const { server, isReady, process } = this.machines[this.random.below(this.machines.length)]!;
    if (!isReady || !this.writes) return;
    const key = `key${this.#writes++}`;
    const request = encodePutRequest(makePutRequest({ key: encodeUtf8(key) }));
    this.loop.after(0, process, "put", () =>
      server!.loop.propose("upkeep", "put", request, (outcome) => {
        if (!(outcome instanceof EtcdError) && !process!.isDead) this.judge.acknowledged.push(key);
      }),
    );
  }
}
