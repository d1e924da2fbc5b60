// A quorum loses its volumes and founds the cluster anew, while one member keeps the only true copy.
import assert from "node:assert/strict";
import { existsOn } from "../../src/io/host/index.ts";
import { harm } from "../damage/harm.ts";
import { hold, Violation } from "../judge/violation.ts";
import type { SimMember } from "../member/member.ts";
import { directory } from "../member/settings.ts";
import { SmallCluster } from "./small-cluster.ts";

/** How the member with the original data meets the others. In the control case, they keep their volumes. */
const meetings = ["control", "starts after", "is damaged", "starts before", "was cut off"] as const;
type Meeting = (typeof meetings)[number];

const settleMs = 10_000;
/** An elected member waits for two unanswered reads before it ends. */
const stallMs = 20_000;

const has = ({ server }: SimMember, key: string): boolean =>
  server?.store.recordAt(Buffer.from(key), server.store.currentRevision) !== undefined;

async function write(cluster: SmallCluster, member: SimMember, prefix: string): Promise<string[]> {
  const keys = Array.from({ length: 1 + cluster.random.below(30) }, (_, at) => `${prefix}${at}`);
  for (const key of keys) assert.ok(await cluster.put(member, key), "a quorum takes a write");
  await cluster.run(500);
  return keys;
}

/** Each restart raises the term. */
async function restart(cluster: SmallCluster, members: readonly SimMember[]): Promise<void> {
  for (const member of members) member.kill({ power: false });
  await cluster.start(members);
}

/** Returns how the members met, and what became of the one with the original data. @throws Violation */
export async function runFoundedAnew(seed: number): Promise<string> {
  const meeting: Meeting = meetings[seed % meetings.length]!;
  const cluster = new SmallCluster(seed, seed % 3 === 0 ? 5 : 3);
  const { members, random, endings } = cluster;
  const survivor = members[0]!;
  await cluster.start(members);
  for (let count = random.below(3); count > 0; count--) await restart(cluster, members);
  const old = await write(cluster, survivor, "old");
  if (meeting === "was cut off") cluster.cutOff(survivor);
  else survivor.kill({ power: false });

  const others = members
    .slice(1)
    .map((member) => (meeting === "control" ? member : cluster.wipe(member)));
  await restart(cluster, others);
  for (let count = random.below(5); count > 0; count--) await restart(cluster, others);
  const fresh = await write(cluster, others[0]!, "new");

  if (meeting === "is damaged") {
    const damage = { kind: "damage", member: 0, when: "killed", ms: 0 } as const;
    harm(survivor.disk, { ...damage, file: "log", how: "lost folder" }, random);
  }
  if (meeting === "starts before") {
    for (const member of others) member.kill({ power: false });
    survivor.start();
    await cluster.run(random.below(3000));
    for (const member of others) member.start();
  } else if (meeting === "was cut off") cluster.reconnect();
  else survivor.start();
  await cluster.run(settleMs);
  if (meeting !== "control") await cluster.run(stallMs, () => endings.has(survivor));

  const ending = endings.get(survivor);
  const story = (): string => `seed ${seed}: it ${meeting}, and ends with ${String(ending)}`;
  if (meeting === "control") {
    const isWhole = [...old, ...fresh].every((key) => has(survivor, key));
    hold(survivor.isReady && isWhole, "a member rejoins the peers that know it", story);
    return "control";
  }
  hold(
    !existsOn(survivor.disk, `${directory}/snap.damaged`),
    "the only true copy is not set aside",
    story,
  );
  const outcome = ending === undefined ? "runs" : ending.name;
  // If it is elected, its snapshot may replace the peers' data. All members then agree again.
  const hasPrevailed =
    (meeting === "starts before" || meeting === "was cut off") &&
    members.every((member) => has(member, "old0") && !has(member, "new0")) &&
    (await cluster.put(survivor, "probe"));
  hold(
    outcome === "FoundedAnewError" || hasPrevailed,
    "a member refuses peers that were founded anew",
    story,
  );
  if (meeting === "is damaged") return `${meeting}: ${outcome}`;

  // Restart that member alone, to see what its files hold.
  for (const member of members) member.kill({ power: false });
  survivor.start();
  await cluster.run(1000);
  const isKept = old.every((key) => has(survivor, key));
  hold(isKept, "the only true copy is kept", story);
  if (meeting === "starts after")
    hold(!has(survivor, "new0"), "the only true copy is not changed", story);
  return `${meeting}: ${outcome}`;
}

/** Returns whether a seed failed. */
export async function runFoundings(
  { from, seeds }: { from: number; seeds: number },
  print: (line: string) => void,
): Promise<boolean> {
  const counts = new Map<string, number>();
  let seed = from;
  try {
    for (; seed < from + seeds; seed++) {
      const outcome = await runFoundedAnew(seed);
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
    }
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    print(`seed ${seed} fails\nVIOLATION ${error.message}`);
    return true;
  }
  for (const [outcome, count] of counts) print(`${count} × ${outcome}`);
  return false;
}
