// Copies of machines: clones that start while their originals run, a staging cluster that gains empty
// machines, a clone that cannot be told from a move, and a move that the operator declares.
import { encodeUtf8 } from "../../src/base/index.ts";
import { EtcdError } from "../../src/core/errors/index.ts";
import { encodePutRequest, makePutRequest } from "../../src/core/proto/index.ts";
import { hold } from "../judge/violation.ts";
import type { Fleet } from "./fleet.ts";
import { quorumOf } from "./judge.ts";
import type { Machine } from "./machine.ts";
import { type Mishaps, namesOf } from "./mishaps.ts";

/** Long enough for every member to see a copy, and to follow it if it were a move. */
const seenMs = 8000;
const copyKey = encodeUtf8("written through a copy");

export class Copies {
  readonly #fleet: Fleet;
  readonly #mishaps: Mishaps;
  readonly #list: string;
  readonly #originals: readonly Machine[];
  /** Waits until the members of the list serve at their addresses, and checks their data. */
  readonly #settle: () => void;
  #addresses = 0;

  constructor(fleet: Fleet, mishaps: Mishaps, settle: () => void) {
    this.#fleet = fleet;
    this.#mishaps = mishaps;
    this.#list = mishaps.wanted;
    this.#originals = fleet.named(mishaps.wanted);
    this.#settle = settle;
  }

  run(): void {
    for (const machine of this.#originals) this.#mishaps.restart(machine);
    this.#settle();
    this.#cloneWhileRunning();
    this.#cloneWhileRunning();
    this.#growStaging();
    if (this.#originals.length === 1) return;
    this.#cloneWithHostName();
    this.#declareMove();
    this.#moveWithShorterList();
  }

  #chance(oneIn: number): boolean {
    return this.#fleet.random.below(oneIn) === 0;
  }

  #newUrl(): string {
    return `http://copy${this.#addresses++}:2380`;
  }

  /** One machine, all but one, or all. */
  #someOriginals(): Machine[] {
    const all = this.#mishaps.shuffled(this.#originals);
    const counts = [1, Math.max(1, all.length - 1), all.length];
    return all.slice(0, counts[this.#fleet.random.below(counts.length)]);
  }

  /** Copies the disks of running or stopped machines. The originals run afterwards. */
  #clone(originals: readonly Machine[]): Machine[] {
    const isStopped = this.#chance(2);
    this.#fleet.note(`${namesOf(originals)} are cloned, ${isStopped ? "stopped" : "running"}`);
    if (isStopped) for (const machine of originals) machine.kill({ power: false });
    const copies = originals.map((original) => {
      const copy = this.#fleet.copies[original.index]!;
      copy.copyFrom(original);
      copy.url = this.#newUrl();
      copy.resolvesItself = false;
      return copy;
    });
    for (const machine of originals) machine.start();
    this.#settle();
    return copies;
  }

  /** The copies keep their list, or list only each other, or list each other and the remaining originals. */
  #configure(copies: readonly Machine[]): void {
    const rest = this.#originals.filter(({ name }) => !namesOf(copies).includes(name));
    const lists = [this.#originals, copies, [...copies, ...rest]];
    const listed = lists[this.#fleet.random.below(lists.length)]!;
    for (const copy of copies) copy.list = listOf(listed);
  }

  #cloneWhileRunning(): void {
    const fleet = this.#fleet;
    const copies = this.#clone(this.#someOriginals());
    const members = this.#membership();
    const keepsAddress = this.#chance(5);
    // A clone that listens on all interfaces starts without any change, and advertises its original's address.
    if (keepsAddress) for (const copy of copies) copy.url = fleet.named(copy.name)[0]!.url;
    else this.#configure(copies);
    const isolatedMs = !keepsAddress && this.#chance(3) ? 15_000 : 0;
    const forceNewCluster = copies.length === 1 && this.#chance(3);
    const how = `isolated for ${isolatedMs} ms${forceNewCluster ? ", forced" : ""}`;
    for (const copy of copies) {
      fleet.note(`a copy of ${copy.name} starts at ${copy.url} with ${copy.list}, ${how}`);
      this.#isolate(copy, isolatedMs);
      copy.start({ forceNewCluster });
    }
    fleet.pass(isolatedMs);
    this.#writeThroughAll(copies);
    this.#holdUnharmed(members);
    for (let restarts = 0; restarts < 2; restarts++) {
      this.#restartOriginals(copies, { mayReclone: !keepsAddress && isolatedMs === 0 });
      this.#holdUnharmed(members);
      this.#settle();
    }
    this.#holdUnharmed(members);
    for (const copy of copies) copy.kill({ power: true });
  }

  /** Clones start unchanged, and each reaches itself under its original's name. Only the peers can tell them apart. */
  #cloneWithHostName(): void {
    const fleet = this.#fleet;
    const copies = this.#clone(this.#someOriginals());
    const members = this.#membership();
    for (const copy of copies) {
      fleet.note(`a copy of ${copy.name} starts with its original's host name`);
      copy.url = fleet.named(copy.name)[0]!.url;
      copy.resolvesItself = true;
      copy.start();
    }
    this.#writeThroughAll(copies);
    for (let restarts = 0; restarts < 2; restarts++) {
      this.#restartOriginals(copies, { mayReclone: false });
      this.#holdUnharmed(members);
      this.#settle();
    }
    const copyRuns = (): boolean => copies.some(({ server }) => server !== undefined);
    hold(!fleet.passUntil(copyRuns, seenMs), "a proven copy stays refused", () => namesOf(copies));
    for (const { name, life } of copies) {
      const isReported = (): boolean => this.#originals.some((one) => reportsCopy(one, name));
      hold(!life || fleet.passUntil(isReported, seenMs), "a copy is reported", () => name);
    }
    for (const copy of copies) copy.kill({ power: true });
    this.#giveNameTo(copies[0]!);
  }

  /** The original is retired, and its name now leads to its refused copy. */
  #giveNameTo(copy: Machine): void {
    const fleet = this.#fleet;
    const machine = fleet.named(copy.name)[0]!;
    fleet.note(`the copy of ${copy.name} gets its original's address`);
    machine.kill({ power: false });
    // The copy is outdated, and these machines do not heal. So the others must have every write,
    // and must forget what the original has acknowledged.
    fleet.pass(seenMs);
    for (const one of this.#originals) one.kill({ power: false });
    machine.copyFrom(copy);
    if (this.#chance(2)) {
      machine.start({ movedFrom: [machine.url] });
      const runs = fleet.passUntil(() => machine.server !== undefined, 60_000);
      hold(runs, "a declared move needs no quorum", () => machine.name);
    }
    for (const one of this.#originals) one.start();
    this.#settle();
  }

  /**
   * Copies and empty machines start in any order, as one staging cluster. At first the copies cannot
   * reach their originals. So they run, and tell the empty machines the
   * originals' addresses.
   */
  #growStaging(): void {
    const fleet = this.#fleet;
    const copies = this.#clone(this.#someOriginals());
    const members = this.#membership();
    const spare = fleet.copies.filter((one) => !copies.includes(one));
    const empty = this.#mishaps.shuffled(spare).slice(0, 2);
    for (const machine of empty) {
      machine.wipe();
      machine.url = this.#newUrl();
    }
    const staging = [...copies, ...empty];
    // Copies with a quorum must be seen, because a cluster that they have grown looks like a move.
    const staysUnseen = copies.length < quorumOf(this.#originals) && this.#chance(2);
    const rest = this.#originals.filter(({ name }) => !namesOf(staging).includes(name));
    const listsOriginals = !staysUnseen && this.#chance(2);
    const listed = listsOriginals ? [...staging, ...rest] : staging;
    for (const machine of staging) machine.list = listOf(listed);
    if (this.#chance(3)) empty[0]!.list = listOf(empty);
    fleet.note(`a staging cluster starts with ${listOf(listed)}; ${namesOf(empty)} are empty`);
    // Until its copies have been seen, a list with the originals' addresses asks to join them.
    if (listsOriginals) {
      for (const copy of copies) copy.start();
      fleet.pass(seenMs);
    }
    const isolatedMs = 15_000;
    for (const copy of copies) this.#isolate(copy, isolatedMs);
    for (const machine of this.#mishaps.shuffled(listsOriginals ? empty : staging)) {
      machine.start();
      fleet.pass(fleet.random.below(1000));
    }
    fleet.pass(seenMs);
    if (staysUnseen) for (const copy of copies) copy.kill({ power: true });
    fleet.pass(isolatedMs - seenMs);
    this.#writeThroughAll(staging);
    this.#holdUnharmed(members);
    this.#restartOriginals(empty, { mayReclone: false });
    this.#holdUnharmed(members);
    this.#settle();
    fleet.note("the staging cluster starts again without data");
    for (const machine of staging) {
      machine.wipe();
      machine.list = listOf(staging);
    }
    for (const machine of staging) machine.start();
    this.#writeThroughAll(staging);
    const stopped = this.#originals.filter(({ isReady }) => !isReady);
    hold(stopped.length === 0, "a staging cluster stops no member", () => namesOf(stopped));
    this.#holdUnharmed(members);
    for (const machine of staging) machine.kill({ power: true });
  }

  #isolate(copy: Machine, ms: number): void {
    const { network } = this.#fleet;
    for (const { index } of this.#originals) {
      network.block(index, copy.index);
      network.block(copy.index, index);
      this.#fleet.after(ms, () => {
        network.unblock(index, copy.index);
        network.unblock(copy.index, index);
      });
    }
  }

  /** Writes through the originals and the copies. Without faults, every write to an original succeeds. */
  #writeThroughAll(copies: readonly Machine[]): void {
    const fleet = this.#fleet;
    let unacknowledged = 0;
    for (let ms = 0; ms < seenMs; ms += 500) {
      for (const machine of this.#originals) {
        unacknowledged++;
        this.#put(machine, encodeUtf8("written through an original"), () => unacknowledged--);
      }
      for (const copy of copies) this.#put(copy, copyKey, () => {});
      fleet.pass(500);
    }
    hold(
      !fleet.isNetworkFaultless || unacknowledged === 0,
      "a copy makes no request fail",
      () => `${unacknowledged} writes were not acknowledged`,
    );
  }

  #put({ server, isReady, process }: Machine, key: Uint8Array, acknowledged: () => void): void {
    if (!isReady) return;
    const request = encodePutRequest(makePutRequest({ key }));
    this.#fleet.loop.after(0, process, "put", () =>
      server!.loop.propose("upkeep", "put", request, (outcome) => {
        if (!(outcome instanceof EtcdError)) acknowledged();
      }),
    );
  }

  /**
   * Stops some originals for a while, and restarts the copies meanwhile. With `mayReclone`, a copy may be
   * made again from its stopped original, so that only the remaining members know about its address.
   */
  #restartOriginals(copies: readonly Machine[], { mayReclone }: { mayReclone: boolean }): void {
    const fleet = this.#fleet;
    const stopped = this.#someOriginals();
    fleet.note(`${namesOf(stopped)} reboot`);
    for (const machine of stopped) machine.kill({ power: this.#chance(2) });
    for (const copy of copies.filter(() => this.#chance(2))) {
      const { list } = copy;
      copy.kill({ power: this.#chance(2) });
      if (mayReclone && this.#chance(2)) {
        fleet.note(`${copy.name} is cloned again`);
        copy.copyFrom(fleet.named(copy.name)[0]!);
        copy.list = list;
      }
      copy.start();
    }
    for (let ms = 0; ms < seenMs; ms += 2000) {
      for (const copy of copies) this.#put(copy, copyKey, () => {});
      fleet.pass(2000);
    }
    for (const machine of stopped) {
      machine.start();
      fleet.pass(fleet.random.below(3000));
    }
  }

  #membership(): string {
    return membershipOf(this.#fleet.judge.members);
  }

  #holdUnharmed(members: string): void {
    for (const { name, server, isReady } of this.#originals) {
      if (!isReady) continue;
      const { cluster, store } = server!;
      const found = membershipOf(cluster.members());
      hold(found === members, "a copy changes no membership", () => `${name} has ${found}`);
      const isWritten = store.recordAt(copyKey, store.currentRevision) !== undefined;
      hold(!isWritten, "a copy changes no data", () => `${name} has a copy's write`);
    }
  }

  /** Members really move to addresses at which their copies were seen. Another member may be down. */
  #declareMove(): void {
    const fleet = this.#fleet;
    const moving = this.#someOriginals();
    const copies = this.#clone(moving);
    const members = this.#membership();
    for (const copy of copies) copy.start();
    fleet.pass(seenMs);
    for (const copy of copies) copy.kill({ power: true });
    const movedFrom = moving.map(({ url }) => url);
    fleet.note(`${namesOf(moving)} move to the addresses of their copies`);
    for (const machine of moving) {
      machine.kill({ power: false });
      machine.url = fleet.copies[machine.index]!.url;
    }
    for (const machine of moving) this.#mishaps.restart(machine);
    fleet.pass(seenMs);
    this.#holdUnharmed(members);
    const down = this.#originals.filter((one) => !moving.includes(one)).slice(0, 1);
    fleet.note(`the move is declared, while ${namesOf(down) || "nobody"} is down`);
    for (const machine of [...down, ...moving]) machine.kill({ power: false });
    for (const machine of moving) machine.start({ movedFrom });
    const isRecorded = ({ url }: Machine): boolean => this.#membership().includes(url);
    const isMoved = fleet.passUntil(() => moving.every(isRecorded), 60_000);
    hold(isMoved, "a declared move needs no quorum", () => this.#membership());
    for (const machine of down) machine.start();
    this.#settle();
    for (const machine of this.#originals) this.#mishaps.restart(machine);
    this.#settle();
  }

  /** A member appears at a new address and lists only itself. Later, its old machine may return. */
  #moveWithShorterList(): void {
    const fleet = this.#fleet;
    const [moved, ...others] = this.#mishaps.shuffled(this.#originals) as [Machine, ...Machine[]];
    const old = fleet.copies[moved.index]!;
    moved.kill({ power: false });
    old.copyFrom(moved);
    old.url = moved.url;
    moved.url = this.#newUrl();
    this.#mishaps.restart(moved, moved.name);
    fleet.passUntil(() => this.#membership().includes(moved.url), 60_000);
    fleet.pass(seenMs);
    const members = this.#membership();
    hold(
      namesOf(fleet.judge.members) === this.#list,
      "a list that comes with a new address removes nobody",
      () => members,
    );
    fleet.note(`the old machine of ${moved.name} returns`);
    old.start();
    this.#writeThroughAll([old]);
    for (const machine of [moved, others[0]!]) {
      machine.kill({ power: false });
      fleet.pass(seenMs);
      machine.start();
      this.#settle();
    }
    this.#holdUnharmed(members);
  }
}

const reportsCopy = ({ life }: Machine, name: string): boolean =>
  life!.autopilot!.status.waits.some(
    ({ what }) => what.startsWith(`${name} is at`) && what.includes("a copy of its data"),
  );

const listOf = (machines: readonly Machine[]): string =>
  String(machines.map(({ name, url }) => `${name}=${url}`));

const membershipOf = (members: Fleet["judge"]["members"]): string =>
  members.map(({ id, name, peerUrls }) => `${name} (${id}) at ${String(peerUrls)}`).join(", ");
