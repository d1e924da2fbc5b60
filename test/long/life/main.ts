// npm run life -- --minutes 30: runs three members with varied clients and a busy operator. Prints the
// gauges, and exits with 1 if any of them grows.
import { parseArgs } from "node:util";
import { runSoak } from "./life.ts";

const { values } = parseArgs({ options: { minutes: { type: "string", default: "30" } } });
const minutes = Number(values.minutes);
if (!(minutes > 0)) throw new Error(`--minutes ${values.minutes}: no time`);
const { done, growing } = await runSoak(minutes * 60_000, (line) => console.log(line));
for (const [name, count] of done) console.log(`${name}: ${count} times`);
console.log(growing.length === 0 ? "nothing grows" : `GROWING\n${growing.join("\n")}`);
process.exitCode = growing.length === 0 ? 0 : 1;
