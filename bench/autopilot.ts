// Takes a cluster under the autopilot through 1, 3, 5 and 3 members under load, then wipes members. It fails
// if an acknowledged write is missing.
//   npm run bench -- autopilot [--wipes 3]
import { parseArgs } from "node:util";
import { Fleet } from "../test/autopilot/fleet.ts";
import { PutLoad } from "../test/e2e/put-load.ts";

const { values } = parseArgs({ options: { wipes: { type: "string", default: "3" } } });

// No flags, so the times are those of etcd's default election timeout.
await using fleet = await Fleet.of("abcde", []);
let list = "a";
fleet.start(list);
await fleet.settled(list);
await using load = new PutLoad(() => fleet.endpoints(list), { attemptMilliseconds: 1000 });
const rows: Record<string, Record<string, number>> = {};

async function step(title: string, wanted: string, act: () => Promise<void>): Promise<void> {
  const startMs = performance.now();
  const before = load.acknowledged;
  load.longestGapMilliseconds = 0;
  await act();
  await fleet.settled(wanted);
  const seconds = (performance.now() - startMs) / 1000;
  list = wanted;
  await load.more(100);
  rows[title] = {
    "until all vote, s": Number(seconds.toFixed(1)),
    "writes acknowledged": load.acknowledged - before,
    "longest gap between writes, ms": Math.round(load.longestGapMilliseconds),
  };
}

for (const [added, wanted] of [
  ["bc", "abc"],
  ["de", "abcde"],
] as const) {
  const old = list;
  await step(`${old.length} to ${wanted.length} members`, wanted, async () => {
    fleet.start(added, wanted);
    await fleet.settled(wanted);
    await fleet.roll(old, wanted);
  });
}
await step("5 to 3 members", "abc", () => fleet.roll("cba", "abc"));
for (const machine of fleet.all("de")) await machine.stop();
for (let wipe = 0; wipe < Number(values.wipes); wipe++) {
  const name = "abc"[wipe % 3]!;
  await step(`wipe ${wipe + 1}, of ${name}`, "abc", async () => {
    await fleet.at(name).wipe();
    fleet.start(name, "abc");
  });
}
await load.stop();
for (const endpoint of fleet.endpoints("abc")) await load.check(endpoint);
console.table(rows);
console.log(`All ${load.acknowledged} acknowledged writes are on each of the three members.`);
