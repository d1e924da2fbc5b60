// Authors in a data directory whose history forks. Copies are put back, starts are forced, and other
// programs run in between. A revision has the same key and value in every history, and only its user
// differs, so no checksum of the data can tell the histories apart.
import { bytesFromLatin1, id64, type RandomSource, seededRandom } from "../../src/base/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import { endOfLease } from "../../src/server/extensions/authors/index.ts";
import { hold, Violation } from "../judge/violation.ts";
import { seedFor } from "../plan.ts";
import { planFrom } from "../swarm.ts";
import { runAuthorsCluster } from "./clusters.ts";
import { copyAuthors, type SentSnapshot } from "./late-receiver.ts";
import { type Files, LoneMember, type Program } from "./lone-member.ts";

const users = ["root", "ann", "bob"] as const;
const lives = 25;

/** What the scenario has sent. The first is revision 2. */
interface Change {
  readonly key: string;
  /** Undefined while auth is off. */
  readonly author: string | undefined;
  /** What the member is not allowed to lose it to, while it is the key's current version. */
  survives: "nothing" | "a stop" | "a crash";
}

interface Copy {
  readonly data: Files;
  readonly authors: Files;
  readonly changes: readonly Change[];
}

/** Most revisions go to one key, so that the others' current versions become old. */
const keyOf = (revision: number): string => (revision % 13 === 0 ? `cold${revision % 17}` : "hot");

class Scenario {
  readonly counts = { known: 0, unknown: 0, compacted: 0, forks: 0, copied: 0 };
  readonly #random: RandomSource;
  readonly #member: LoneMember;
  readonly #copies: Copy[] = [];
  readonly #snapshots: SentSnapshot[] = [];
  #changes: Change[] = [];
  #leases = 0;
  /** Whether a killed process has left writes that the system has not put on the disk yet. */
  #hasUnsyncedRun = false;

  constructor(seed: number) {
    this.#random = seededRandom(seedFor(seed, "authors"));
    this.#member = new LoneMember(planFrom({ seed, members: 1 }), this.#random);
  }

  run(): void {
    this.#setUp();
    for (let life = 0; life < lives; life++) {
      this.#start();
      for (let steps = this.#random.below(6); steps > 0; steps--) {
        this.#step();
        this.#check();
      }
      this.#serveReceivers();
      this.#end();
      this.#handleFiles();
    }
  }

  #setUp(): void {
    this.#member.start("recording");
    for (const name of users) {
      const user = proto.makeAuthUserAddRequest({ name, options: { noPassword: true } });
      this.#ask("authUserAdd", proto.encodeAuthUserAddRequest(user));
      const grant = proto.encodeAuthUserGrantRoleRequest({ user: name, role: "root" });
      this.#ask("authUserGrantRole", grant);
    }
    this.#ask("authEnable", new Uint8Array(0));
    this.#member.end("stop");
    this.#member.writeBack();
  }

  #start(): void {
    const program = this.#pick<Program>(
      "other",
      "flag off",
      ...Array<Program>(8).fill("recording"),
    );
    if (program === "other") this.#excuseLosses();
    const isForced = this.#random.below(5) === 0;
    this.#member.start(program, { isForced });
    // A forced start can drop applied changes, and so bring back versions whose authors were pruned.
    const isShorter = this.#member.server.store.currentRevision <= this.#changes.length;
    if (isForced && isShorter) this.#excuseLosses();
    // A crash or a forced start has dropped the rest.
    this.#changes.length = this.#member.server.store.currentRevision - 1;
    this.#check();
  }

  #step(): void {
    const { auth, store } = this.#member.server;
    const dice = this.#random.below(20);
    if (dice < 9) this.#member.wait((done) => this.#put(1 + this.#random.below(120), done));
    else if (dice < 12) this.#revoke();
    else if (dice < 15 && store.currentRevision > store.compactedRevision) {
      const request = proto.makeCompactionRequest({ revision: store.currentRevision });
      this.#ask("compaction", proto.encodeCompactionRequest(request));
    } else if (!auth.isEnabled) this.#ask("authEnable", new Uint8Array(0));
    else if (dice === 15) this.#ask("authDisable", new Uint8Array(0));
    else this.#idle();
  }

  /** Sends a snapshot, and responds to its receiver and to those of the last lives. */
  #serveReceivers(): void {
    const { server } = this.#member;
    const stamp = server.authors?.snapshotStamp;
    const authors = this.#changes.map(({ author }) => author);
    if (stamp !== undefined) this.#snapshots.push({ stamp, authors });
    for (const sent of this.#snapshots.slice(-4)) this.counts.copied += copyAuthors(server, sent);
  }

  #idle(): void {
    this.#member.runFor(10_000_000);
    this.#member.writeBack();
    this.#hasUnsyncedRun = false;
    for (const change of this.#changes)
      if (change.survives === "a stop") change.survives = "a crash";
  }

  #end(): void {
    const how = this.#pick("stop", "kill", "power loss" as const);
    if (how !== "stop") {
      this.#put(this.#random.below(20), () => {});
      this.#member.runFor(this.#random.below(this.#pick(5000, 400_000, 1_500_000)));
      for (const change of this.#changes)
        if (change.survives === "a stop") change.survives = "nothing";
    }
    if (how === "power loss" && this.#hasUnsyncedRun) this.#excuseLosses();
    this.#hasUnsyncedRun = how === "kill" || (how === "stop" && this.#hasUnsyncedRun);
    this.#member.end(how);
  }

  #handleFiles(): void {
    const member = this.#member;
    const changes = this.#changes.map((change) => ({ ...change }));
    const earlier = this.#copies.slice(-3);
    this.#copies.push({ data: member.copyData(), authors: member.copyAuthors(), changes });
    if (earlier.length === 0 || this.#random.below(2) === 0) return;
    const copy = this.#pick(...earlier);
    const part = this.#pick("data", "authors", "both");
    if (part !== "data") member.putBack(copy.authors);
    if (part !== "authors") {
      member.putBackData(copy.data);
      this.#changes = copy.changes.map((change) => ({ ...change }));
      this.counts.forks++;
    }
    if (part !== "both") this.#excuseLosses();
  }

  /** Sends puts without waiting. `done` is called when the last one has been applied. */
  #put(count: number, done: () => void): void {
    for (let left = count; left > 0; left--) {
      const user = this.#pick(...users);
      const key = keyOf(this.#changes.length + 2);
      const request = proto.encodePutRequest(proto.makePutRequest({ key: bytesFromLatin1(key) }));
      this.#expect(key, user);
      this.#send("put", request, user, left === 1 ? done : () => {});
    }
  }

  #revoke(): void {
    const ID = id64(0, ++this.#leases);
    this.#ask("leaseGrant", proto.encodeLeaseGrantRequest({ ID, TTL: 1_000_000 }));
    const put = proto.makePutRequest({ key: bytesFromLatin1("hot"), lease: ID });
    this.#expect("hot", "ann");
    this.#ask("put", proto.encodePutRequest(put), "ann");
    const user = this.#pick(...users);
    this.#expect("hot", user === "root" ? endOfLease : user);
    this.#ask("leaseRevoke", proto.encodeLeaseRevokeRequest({ ID }), user);
  }

  #expect(key: string, user: string): void {
    const { auth, authors } = this.#member.server;
    const author = auth.isEnabled ? user : undefined;
    const isRecorded = author !== undefined && authors !== undefined;
    this.#changes.push({ key, author, survives: isRecorded ? "a stop" : "nothing" });
  }

  #excuseLosses(): void {
    for (const change of this.#changes) change.survives = "nothing";
  }

  #check(): void {
    const { authors, store } = this.#member.server;
    if (authors === undefined) return;
    const current = new Set(new Map(this.#changes.map((change) => [change.key, change])).values());
    for (let revision = 1; revision < store.currentRevision + 200; revision++) {
      const change = this.#changes[revision - 2];
      const found = authors.authorOf(revision);
      const about = (): string => `revision ${revision} is by ${change?.author}, not by ${found}`;
      hold(found === undefined || found === change?.author, "an author is right or unknown", about);
      if (change === undefined || !current.has(change)) continue;
      const isCompacted = revision < store.compactedRevision;
      const isLive =
        store.recordAt(bytesFromLatin1(change.key), store.currentRevision) !== undefined;
      if (isLive && change.survives !== "nothing")
        hold(found !== undefined, "authors are kept", about);
      this.counts[found === undefined ? "unknown" : "known"]++;
      if (isCompacted && found !== undefined) this.counts.compacted++;
    }
  }

  #ask(kind: proto.InternalRaftRequestRequestCase, request: Uint8Array, user = "root"): void {
    this.#member.wait((done) => this.#send(kind, request, user, done));
  }

  #send(
    kind: proto.InternalRaftRequestRequestCase,
    request: Uint8Array,
    username: string,
    done: () => void,
  ): void {
    const { loop, auth } = this.#member.server;
    const settle = (outcome: unknown): void => {
      if (outcome instanceof Error) throw outcome;
      done();
    };
    loop.propose("upkeep", kind, request, settle, { username, revision: auth.revision });
  }

  #pick<const Item>(...items: Item[]): Item {
    return items[this.#random.below(items.length)]!;
  }
}

export interface AuthorsResult {
  readonly violation: Violation | undefined;
  /** How often a key's last author was known, unknown, or known after a compaction. */
  readonly counts: Scenario["counts"];
}

export function runAuthorsSeed(seed: number): AuthorsResult {
  const scenario = new Scenario(seed);
  try {
    scenario.run();
    return { violation: undefined, counts: scenario.counts };
  } catch (error) {
    const violation =
      error instanceof Violation ? error : new Violation("simulator", String(error), error);
    return { violation, counts: scenario.counts };
  }
}

/** With `members`, it runs whole clusters instead. Returns true if a seed has failed. */
export function runAuthorsSeeds(
  { from, seeds, members }: { from: number; seeds: number; members: number | undefined },
  print: (line: string) => void,
): boolean {
  for (let seed = from; seed < from + seeds; seed++) {
    const { violation } =
      members === undefined ? runAuthorsSeed(seed) : runAuthorsCluster(seed, members);
    if (violation === undefined) continue;
    print(`seed ${seed}\nVIOLATION ${violation.message}`);
    return true;
  }
  print(`${seeds} seeds hold`);
  return false;
}
