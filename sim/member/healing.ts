// Repairs one simulated member across restarts. server/embed does the same for a real one.
import type { Id64 } from "../../src/base/index.ts";
import { existsOn, type Synced } from "../../src/io/host/index.ts";
import type { RaftPort } from "../../src/io/rafthttp/index.ts";
import {
  Healer,
  type HealingOptions,
  type Repair,
  type RepairLink,
} from "../../src/server/extensions/healing/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import type { Interruption } from "../plan.ts";
import { hold } from "../judge/violation.ts";

const askTimeoutMs = 5000;

export interface HealingLife {
  readonly options: HealingOptions;
  readonly connect: RepairLink["connect"];
  /** The peer, if it runs and can be reached. */
  readonly reach: (id: Id64) => EtcdMember | undefined;
}

export class SimHealing {
  healer: Healer | undefined;
  /** Receives raft messages while the member waits for a healthy quorum. */
  inquiry: RaftPort | undefined;
  /** The value of `SimMember.lives` when a fault last damaged a file, if one has. */
  harmedInLife: number | undefined;
  /** A crash that is planned for the next repair. */
  interruption: (Interruption & { readonly crash: () => void }) | undefined;
  repairs = 0;
  #options: HealingOptions | undefined;
  #found: Repair | undefined;
  #wasDiagnosed = false;
  #isRefilling = false;

  /** From the diagnosis until the member is ready again. */
  get isRepairing(): boolean {
    return this.#wasDiagnosed || this.#isRefilling;
  }

  /** Calls `done` when the member's files may be opened. */
  begin({ options, connect, reach }: HealingLife, done: Synced): void {
    const found = this.#found;
    this.#found = undefined;
    this.#options = options;
    this.healer = new Healer(options, found);
    const link: RepairLink = {
      connect: (port) => connect((this.inquiry = port)),
      askMembers: ({ id }, told) => {
        let answer: typeof told = (members) => {
          answer = () => {};
          told(members);
        };
        const peer = reach(id);
        options.clock.after(peer === undefined ? 1 : askTimeoutMs, () => answer(undefined));
        peer?.loop.readIndex((error) => {
          const members = error === undefined ? peer.cluster.members() : undefined;
          options.clock.after(1, () => answer(members));
        });
      },
    };
    this.healer.prepare(() => link, done);
  }

  /** Whether the error is damage that the next start repairs. */
  diagnose(error: unknown): boolean {
    this.#found = this.healer?.diagnose(error);
    if (this.#found === undefined) return false;
    hold(this.harmedInLife !== undefined, "only damage is repaired", () => String(error));
    this.#wasDiagnosed = true;
    return true;
  }

  /** Whether this is the first start on the empty files of a repair. True once. */
  takeCleared(): boolean {
    if (!this.#wasDiagnosed) return false;
    const { disk, directory } = this.#options!;
    this.#isRefilling = existsOn(disk, `${directory}/repair`);
    this.#wasDiagnosed = false;
    return this.#isRefilling;
  }

  /** Called when the member is ready. Returns true if that completes a repair. */
  ready(): boolean {
    if (!this.#isRefilling) return false;
    this.#isRefilling = false;
    this.repairs++;
    return true;
  }

  died(): void {
    this.healer = undefined;
    this.inquiry = undefined;
  }
}
