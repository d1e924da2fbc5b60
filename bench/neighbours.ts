// Prints the median time of an honest client's calls, alone and beside slow or frozen neighbours.
//   npm run bench -- neighbours [--only=WORDS] [--calls=21] [--baseline=ETCD]
// --baseline names the bin/etcd of another build of ours.
import { parseArgs } from "node:util";
import type { Kind } from "../test/e2e/server-process.ts";
import { servedMsMax, setUp, within } from "../test/neighbours/run.ts";
import { known } from "../test/neighbours/scenario.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "" },
    calls: { type: "string", default: "21" },
    baseline: { type: "string" },
  },
});
const names = [
  "slow uploads",
  "frozen uploads",
  "unread streams behind a proxy",
  "frozen lists",
  "slow lists",
] as const;
const columns = ["get", "put", "list", "watch", "renewal"] as const;

const servers: [label: string, kind: Kind, executable?: string][] = [
  ["Go's etcd", "etcd"],
  ["Quorate", "quorate"],
];
if (values.baseline !== undefined) servers.push(["baseline", "quorate", values.baseline]);

/** Stops calling when the calls have taken as long as one may. */
async function medianMs(call: () => Promise<void>): Promise<string> {
  const times: number[] = [];
  const endMs = performance.now() + servedMsMax;
  while (times.length < Number(values.calls) && performance.now() < endMs) {
    const startMs = performance.now();
    if (
      !(await within(servedMsMax, call()).then(
        () => true,
        () => false,
      ))
    )
      return "not served";
    times.push(performance.now() - startMs);
  }
  return times.toSorted((a, b) => a - b)[times.length >> 1]!.toFixed(1);
}

const row = (cells: readonly string[]): void => console.log(`| ${cells.join(" | ")} |`);

console.log("Median milliseconds: alone → beside the neighbour.\n");
row(["neighbour", "server", ...columns]);
row(Array<string>(columns.length + 2).fill("---"));
for (const name of names.filter((one) => one.includes(values.only))) {
  for (const [label, kind, executable] of servers) {
    if (executable === undefined) delete process.env["QUORATE_SERVER"];
    else process.env["QUORATE_SERVER"] = executable;
    await using setup = await setUp(kind, known[name]);
    const measure = async (): Promise<string[]> => {
      const medians: string[] = [];
      for (const column of columns) medians.push(await medianMs(setup.honest[column]));
      return medians;
    };
    // The first round warms the server up.
    await measure();
    const alone = await measure();
    await setup.startNeighbour();
    row([name, label, ...(await measure()).map((beside, at) => `${alone[at]} → ${beside}`)]);
  }
}
