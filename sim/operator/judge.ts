// The invariants of the operator simulation that concern the data. docs/internals/simulation.md lists all five.
import { hold } from "../judge/violation.ts";
import type { Data, Lineage, Machine, Write } from "./machine.ts";
import type { Storage } from "./storage.ts";

export const invariants = {
  writes: "no silent loss",
  data: "data stays safe",
  exit: "success means done",
  advice: "advice leads to health",
  copies: "a copy does no harm",
} as const;

export class Judge {
  readonly #machines: readonly Machine[];
  readonly #storage: Storage;
  /** The lineage that the operator chose last, until all of its members have lost their disks or given it up. */
  #chosen: Lineage | undefined;
  /** The writes that were acknowledged in that lineage. */
  #required: Write[] = [];
  /** The writes of which a copy existed at the last check. */
  #kept = new Set<Write>();
  /** For each directory, the lineage that it held when it met the restore that replaced it. */
  readonly #replaced = new Map<Data, Lineage>();
  /** The machines that were not set up yet when the lineage was chosen. */
  #later: readonly Machine[] = [];

  constructor(machines: readonly Machine[], storage: Storage) {
    this.#machines = machines;
    this.#storage = storage;
  }

  /** A force or a restore announces the loss of all that it lacks, and its command checks that. A bootstrap announces nothing. */
  began(lineage: Lineage): void {
    hold(
      lineage.origin !== "bootstrap" || this.#copies().size === 0,
      invariants.data,
      () => "an empty cluster was bootstrapped although data exists",
    );
    this.#chosen = lineage;
    this.#required = [];
    this.#later = this.#machines.filter(({ settings }) => settings === undefined);
  }

  acknowledged(write: Write, lineage: Lineage): void {
    if (lineage === this.#chosen) this.#required.push(write);
  }

  /** Call it after a disk has failed, or after the operator agreed to lose what only one member has. */
  excuseLoss(): void {
    if (!this.#machines.some(({ data }) => data?.log.lineage === this.#chosen))
      this.#chosen = undefined;
  }

  /** `quorate init --remove` announces the loss of a recovered lineage that only the removed machines have. */
  excuseRemoval(isRemoved: (machine: Machine) => boolean): void {
    const holders = this.#machines.filter(({ data }) => data?.log.lineage === this.#chosen);
    if (this.#chosen?.origin !== "bootstrap" && holders.every(isRemoved)) this.#chosen = undefined;
  }

  diskFailed(): void {
    this.#kept = this.#copies();
    this.excuseLoss();
  }

  check(): void {
    const copies = this.#copies();
    for (const write of this.#kept)
      hold(
        copies.has(write),
        invariants.data,
        () => `the last copy of revision ${write.revision} was deleted`,
      );
    this.#kept = copies;
    const chosen = this.#machines.filter(
      ({ process, data }) => process && data && data.log.lineage === this.#chosen,
    );
    for (const machine of this.#machines) {
      const { name, data, process, isServing } = machine;
      if (data === undefined || process === undefined || chosen.includes(machine)) continue;
      const meets = chosen.some((one) => machine.reaches(one) && knowEachOther(machine, one));
      if (meets && this.#isReportedInstead(machine)) continue;
      if (meets && this.#chosen!.origin === "restore") this.#replaced.set(data, data.log.lineage);
      // The old side of a force may continue until its first write, or until the forced side serves.
      const isOldCopy = ({ data: theirs }: Machine): boolean =>
        theirs!.log.lineage.clusterId === data.log.lineage.clusterId &&
        data.log.writes.every((write) => theirs!.log.writes.includes(write));
      const mayServe =
        chosen.every((one) => !(one.isServing && machine.reaches(one))) && chosen.some(isOldCopy);
      const isReplaced = (meets && !mayServe) || this.#replaced.get(data) === data.log.lineage;
      hold(
        !(isServing && isReplaced),
        invariants.data,
        () => `${name} serves data that was replaced`,
      );
    }
  }

  /** A restore cannot name a machine that is added to the old side afterwards. The doctor must report that conflict. */
  #isReportedInstead(machine: Machine): boolean {
    if (this.#chosen!.origin !== "restore" || !this.#later.includes(machine)) return false;
    const waits = this.#machines.flatMap(({ process }) => process?.waits ?? []);
    return waits.some(({ reason }) => reason === "conflict");
  }

  /** Call it for each member of the healthy cluster at the end. */
  checkWrites({ name, data }: Machine): void {
    if (this.#chosen === undefined) return;
    for (const write of this.#required)
      hold(
        data!.log.writes.includes(write),
        invariants.writes,
        () => `${name} lacks revision ${write.revision}`,
      );
  }

  #copies(): Set<Write> {
    const logs = new Set(this.#storage.timelines.map(({ log }) => log.writes));
    for (const { data, aside } of this.#machines) {
      if (data !== undefined) logs.add(data.log.writes);
      for (const { writes } of aside) logs.add(writes);
    }
    const copies = new Set<Write>();
    for (const writes of logs) for (const write of writes) copies.add(write);
    return copies;
  }
}

const lists = ({ process }: Machine, other: Machine): boolean =>
  process!.settings.list.some(({ name }) => name === other.name);

const knowEachOther = (one: Machine, other: Machine): boolean =>
  lists(one, other) || lists(other, one);
