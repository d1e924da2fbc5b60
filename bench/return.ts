// A member that returns to a busy cluster of three, and a new one, next to Go's etcd. Writes
// bench/results/<date>-return.md.
//
//   npm run bench -- return [--gigabytes 1,5] [--away 10,60,300] [--rate 400] [--only etcd|quorate]
//                           [--cases same-leader,new-leader,new-member]
//
// The member is killed, and stays away for each number of seconds. With a new leader, the leadership moves
// halfway through. Each case ends when the member has served a linearizable read. The writes have 4 kB, and
// are never compacted, so the database grows. The disk needs six times the largest size.
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { connect, type Etcd } from "../src/client/index.ts";
import { bothKinds, type Kind, type ServerProcess } from "../test/e2e/server-process.ts";
import { steadyLeader, TestCluster } from "../test/e2e/test-cluster.ts";
import { positiveNumber } from "./flags.ts";
import { load, podsPerGigabyte, quotaFlag, waitMs } from "./large/member.ts";
import { quantile } from "./report.ts";
import { machineText, minuteNow, workFolder, writeResults } from "./results.ts";

const allCases = ["same-leader", "new-leader", "new-member"];

const { values: options } = parseArgs({
  options: {
    gigabytes: { type: "string", default: "1,5" },
    away: { type: "string", default: "10,60,300" },
    rate: { type: "string", default: "400" },
    only: { type: "string" },
    cases: { type: "string", default: allCases.join() },
  },
});

const sizes = options.gigabytes.split(",").map((text) => positiveNumber("gigabytes", text));
const absences = options.away.split(",").map((text) => positiveNumber("away", text));
const rate = positiveNumber("rate", options.rate);
const kinds = bothKinds.filter((kind) => kind === (options.only ?? kind));
if (kinds.length === 0) throw new Error(`--only takes "etcd" or "quorate", not "${options.only}"`);
const cases = options.cases.split(",");
if (!cases.every((name) => allCases.includes(name)))
  throw new Error(`--cases takes some of ${allCases.join()}, not "${options.cases}"`);

const value = crypto.getRandomValues(new Uint8Array(4000));
const keys = 5000;
/** Beyond this many unanswered writes, further ones count as failed. */
const pendingMax = 5000;
const sampleMs = 100;

const clientOf = ({ endpoint }: ServerProcess): Etcd =>
  connect({ endpoints: [endpoint], timeoutMs: 60_000 });

/** Writes at a fixed rate, however long the answers take. */
class Writes implements AsyncDisposable {
  /** The duration of each write since `reset`. A failed one counts as infinite. */
  #durationsMs: number[] = [];
  readonly #pending = new Set<Promise<unknown>>();
  readonly #etcd: Etcd;
  readonly #timer: NodeJS.Timeout;
  #count = 0;

  constructor(member: ServerProcess) {
    this.#etcd = clientOf(member);
    const startMs = performance.now();
    this.#timer = setInterval(() => {
      while (this.#count < ((performance.now() - startMs) * rate) / 1000) this.#write();
    }, 5);
  }

  reset(): void {
    this.#durationsMs = [];
  }

  /** Waits for the writes that have begun, so that the slowest count too. */
  async p99Ms(): Promise<number> {
    const durationsMs = this.#durationsMs;
    this.reset();
    await Promise.all(this.#pending);
    return quantile(durationsMs, 0.99);
  }

  #write(): void {
    const key = `/registry/leases/node-${this.#count++ % keys}`;
    const [durationsMs, sinceMs] = [this.#durationsMs, performance.now()];
    if (this.#pending.size >= pendingMax) return void durationsMs.push(Infinity);
    const writing = this.#etcd
      .put(key, value)
      .then(
        () => durationsMs.push(performance.now() - sinceMs),
        () => durationsMs.push(Infinity),
      )
      .finally(() => this.#pending.delete(writing));
    this.#pending.add(writing);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#pending);
    await this.#etcd[Symbol.asyncDispose]();
  }
}

/** The sum of a metric's samples. */
async function metricOf({ endpoint }: ServerProcess, name: string): Promise<number> {
  const lines = (await (await fetch(`http://${endpoint}/metrics`)).text()).split("\n");
  return lines
    .filter((line) => line.startsWith(`${name} `) || line.startsWith(`${name}{`))
    .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

interface Figures {
  readonly "database, MB": number;
  readonly "seconds until a read": number;
  readonly "MB sent": number;
  readonly "leader's anonymous MiB before": number;
  readonly "leader's anonymous MiB": number;
  readonly "clients' p99, ms": number;
  readonly "leader's CPU s": number;
  readonly "member's CPU s": number;
}

/** `start` returns the member when it is ready. */
async function measure(
  leader: ServerProcess,
  writes: Writes,
  start: () => Promise<ServerProcess>,
): Promise<Figures> {
  const databaseBytes = await metricOf(leader, "etcd_mvcc_db_total_size_in_bytes");
  const before = leader.usage();
  let peakBytes = before.anonymousBytes;
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, leader.usage().anonymousBytes);
  }, sampleMs);
  try {
    writes.reset();
    const startMs = performance.now();
    const member = await start();
    await using etcd = connect({ endpoints: [member.endpoint], timeoutMs: waitMs });
    await etcd.get("none");
    return {
      "database, MB": databaseBytes / 1e6,
      "seconds until a read": (performance.now() - startMs) / 1000,
      "leader's CPU s": (leader.usage().cpuMilliseconds - before.cpuMilliseconds) / 1000,
      "member's CPU s": member.usage().cpuMilliseconds / 1000,
      "leader's anonymous MiB before": before.anonymousBytes / 2 ** 20,
      "leader's anonymous MiB": peakBytes / 2 ** 20,
      "clients' p99, ms": await writes.p99Ms(),
      "MB sent": (await metricOf(member, "etcd_network_peer_received_bytes_total")) / 1e6,
    };
  } finally {
    clearInterval(sampler);
  }
}

type Note = (what: string, figures: Figures) => void;

async function runCases(kind: Kind, gigabytes: number, note: Note): Promise<void> {
  const parent = workFolder();
  await using cluster = await TestCluster.start([kind, kind, kind], {
    flags: [quotaFlag, steadyLeader],
    parents: [parent, parent, parent, parent],
    process: { environment: { QUORATE_VERIFY: "false" } },
    readyMilliseconds: waitMs,
  });
  const [first, second, away] = cluster.members as [ServerProcess, ServerProcess, ServerProcess];
  // The leader of this load holds much memory for minutes, so it is not one that is measured.
  await cluster.moveLeader(away);
  const pods = Math.ceil(gigabytes * podsPerGigabyte);
  await load(away, `-pods=${pods}`, `-puts=${pods}`);
  await cluster.moveLeader(first);
  const secondId = (await cluster.idOf(second)).toString(16);
  await using writes = new Writes(first);
  // Go's etcd keeps its whole log for 30 s after a snapshot, which would shorten the next case.
  const rest = (): Promise<void> => pause(Math.min(35, Math.max(...absences)) * 1000);
  await rest();
  if (cases.includes("new-member")) {
    await cluster.moveLeader(first);
    const add = (): Promise<ServerProcess> => cluster.add(kind, { name: "new" });
    note("a new member", await measure(first, writes, add));
    const added = cluster.members.at(-1)!;
    await cluster.remove(await cluster.idOf(added));
    await cluster.members.pop()!.dispose();
    await rest();
  }
  for (const seconds of absences) {
    for (const name of cases.filter((one) => one !== "new-member")) {
      await cluster.moveLeader(first);
      await away.kill();
      await pause(seconds * 500);
      const leader = name === "new-leader" ? second : first;
      if (leader === second) await cluster.ask(first, "move-leader", secondId);
      await pause(seconds * 500);
      const restart = (): Promise<ServerProcess> => away.restart().then(() => away);
      note(
        `away for ${seconds} s, ${name.replace("-", " ")}`,
        await measure(leader, writes, restart),
      );
      await rest();
    }
  }
}

const columns: readonly (keyof Figures)[] = [
  "database, MB",
  "seconds until a read",
  "MB sent",
  "leader's anonymous MiB before",
  "leader's anonymous MiB",
  "clients' p99, ms",
  "leader's CPU s",
  "member's CPU s",
];
const rows = new Map<string, Partial<Record<Kind, Figures>>>();

for (const gigabytes of sizes) {
  for (const kind of kinds) {
    await runCases(kind, gigabytes, (what, figures) => {
      const row = `${gigabytes} GB, ${what}`;
      rows.set(row, { ...rows.get(row), [kind]: figures });
      console.error(`${kind}, ${row}: ${JSON.stringify(figures)}`);
    });
  }
}

const figureText = (figure: number): string => figure.toFixed(figure < 100 ? 1 : 0);

function cellOf(row: Partial<Record<Kind, Figures>>, column: keyof Figures): string {
  const [theirs, ours] = bothKinds.map((kind) => row[kind]?.[column]);
  if (theirs === undefined || ours === undefined) return figureText(theirs ?? ours!);
  return `${figureText(theirs)} / ${figureText(ours)} (${(ours / theirs).toFixed(2)})`;
}

const lineOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
const table = [
  `${machineText()} ${rate} writes a second. One run of each: ${kinds.join(" / ")}.\n`,
  lineOf(["case", ...columns]),
  lineOf(["case", ...columns].map(() => "---")),
  ...Array.from(rows, ([name, row]) => lineOf([name, ...columns.map((one) => cellOf(row, one))])),
].join("\n");
console.log(table);
writeResults(`${minuteNow()}-return`, table, Object.fromEntries(rows));
