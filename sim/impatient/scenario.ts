// Clients that give up at any point and repeat their calls, while leaders freeze and links stall or break.
import { assert, type RandomSource, seededRandom } from "../../src/base/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import { servicesOf } from "../client/connection.ts";
import { hold, Violation } from "../judge/violation.ts";
import { seedFor } from "../plan.ts";
import { QuietCluster } from "../quiet-cluster.ts";
import { Calls, gaveUp, type Program } from "./calls.ts";
import { Judge } from "./judge.ts";
import { root, type Writer, writers } from "./methods.ts";
import { habits, Session } from "./sessions.ts";

const faults = ["freeze", "stall", "cut", "overload", "transfer", "kill"] as const;
const faultsEach = 10;

interface ImpatientResult {
  readonly violation: Violation | undefined;
  readonly judge: Judge;
}

export function runImpatientSeed(seed: number): ImpatientResult {
  const run = new ImpatientRun(seed);
  try {
    run.run();
    return { violation: undefined, judge: run.judge };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { violation: error, judge: run.judge };
  }
}

export function runImpatientSeeds(
  { from, seeds }: { readonly from: number; readonly seeds: number },
  print: (line: string) => void,
): boolean {
  for (let seed = from; seed < from + seeds; seed++) {
    const { violation, judge } = runImpatientSeed(seed);
    if (violation !== undefined) print(`VIOLATION ${violation.message}`);
    const counts = JSON.stringify(judge.counts);
    print(violation === undefined ? `${seed} holds ${counts}` : `seed ${seed} (3 members)`);
    if (violation !== undefined) return true;
  }
  return false;
}

class ImpatientRun {
  readonly judge: Judge;
  readonly #cluster: QuietCluster;
  readonly #random: RandomSource;
  readonly #calls: Calls;
  readonly #hasAuth: boolean;

  constructor(seed: number) {
    this.#random = seededRandom(seedFor(seed, "impatient clients"));
    this.#cluster = new QuietCluster({ seed, roundTripMs: 1 + this.#random.below(4) });
    this.judge = new Judge(this.#cluster.world);
    this.#calls = new Calls(this.#cluster.world, this.#random, this.judge);
    this.#hasAuth = seed % 3 === 0;
  }

  run(): void {
    const [calls, random] = [this.#calls, this.#random];
    if (this.#hasAuth) {
      calls.run("operator", enableAuth(calls));
      this.#cluster.passUntil(() => calls.token !== undefined);
    }
    calls.isImpatient = true;
    for (const writer of writers) calls.run(writer.path, this.#write(writer));
    const holdMsMax = 200 + random.below(3000);
    const sessions = Array.from({ length: 4 + 2 * random.below(2) }, (_, at) => {
      const [name, habit] = [at % 2 === 0 ? "lock" : "election", habits[random.below(3)]!] as const;
      return new Session({ number: at + 1, name, habit, holdMsMax }, random, this.judge);
    });
    for (const session of sessions) calls.run(session.client, session.run());
    for (let count = 0; count < faultsEach; count++) {
      this.#pass(200 + random.below(1500));
      this.#suffer(faults[random.below(faults.length)]!, 500 + random.below(4000));
    }
    this.#pass(3000);
    this.judge.finish();
    calls.isImpatient = false;
    const before = sessions.map(({ turns }) => turns);
    const stuck = (): Session | undefined => sessions.find(({ turns }, at) => turns === before[at]);
    for (let left = 120; left > 0 && stuck() !== undefined; left--) this.#pass(500);
    hold(stuck() === undefined, "every waiter gets its turn", () => stuck()!.client);
    this.judge.finish();
  }

  *#write({ path, request }: Writer & { path: proto.MethodPath }): Program {
    const [voter] = this.#cluster.world.members[0]!.server!.cluster.members();
    for (let round = 0; ; round++) {
      const bytes = request({ round, voter: { id: voter!.id, peerUrl: voter!.peerUrls[0]! } });
      let answer = yield { path, bytes };
      while (answer === gaveUp) answer = yield { path, bytes };
      yield this.#random.below(3000);
    }
  }

  #pass(ms: number): void {
    for (let left = ms; left > 0; left -= 10) {
      this.#cluster.pass(10);
      this.judge.noteOutages();
    }
  }

  #suffer(fault: (typeof faults)[number], ms: number): void {
    const { world, network, leader } = this.#cluster;
    const { loop, members } = world;
    const any = members[this.#random.below(members.length)]!;
    const victim = (this.#random.below(3) === 0 ? leader : undefined) ?? any;
    const { server, process, index } = victim;
    if (server === undefined || process === undefined) return;
    const links = members.flatMap((other): [number, number][] =>
      other === victim
        ? []
        : [
            [index, other.index],
            [other.index, index],
          ],
    );
    let mend = (): void => {};
    if (fault === "freeze") loop.pause(process, loop.nowUs + ms * 1000);
    else if (fault === "cut") mend = network.reject(index);
    else if (fault === "stall") {
      for (const link of links) network.block(...link);
      mend = () => {
        for (const link of links) network.unblock(...link);
      };
    } else if (fault === "transfer") {
      loop.after(0, process, "transfer", () =>
        server.loop.request((raft) => raft.transferLeader(any.id)),
      );
    } else if (fault === "overload") {
      // Writes queue behind a full gate. The member loses its links for a while, and the queue outlasts that.
      const permit = servicesOf(server).scheduler.writes.tryAcquire({}, 2 ** 30);
      this.#pass(ms / 2);
      const accept = network.reject(index);
      this.#pass(ms / 2);
      accept();
      mend = () => void loop.after(0, process, "room", () => permit?.release());
    } else if (!this.#hasAuth) {
      // A member that starts again does not know the clients' token.
      world.crash(victim, { power: false, restartMs: ms });
    }
    this.#pass(fault === "overload" || fault === "transfer" ? 500 : ms);
    mend();
  }
}

function* enableAuth(calls: Calls): Program {
  const steps = [
    ["UserAdd", proto.encodeAuthUserAddRequest(proto.makeAuthUserAddRequest(root))],
    ["UserGrantRole", proto.encodeAuthUserGrantRoleRequest({ user: root.name, role: "root" })],
    ["AuthEnable", new Uint8Array(0)],
    ["Authenticate", proto.encodeAuthenticateRequest(root)],
  ] as const;
  for (const [method, bytes] of steps) {
    const answer = yield { path: `/etcdserverpb.Auth/${method}`, bytes };
    assert(typeof answer !== "string", "a healthy cluster turns auth on");
    if (method === "Authenticate") calls.token = proto.decodeAuthenticateResponse(answer).token;
  }
}
