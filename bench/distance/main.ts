// Real members behind a relay with delay, beside Go's etcd: far clients, far members, a broken link and a failover.
//   npm run bench -- distance [--only client-40,failover-160] [--round-trips 2,40,160] [--pairs 3]
// Prints a table of medians and writes it to bench/results/<date>-distance.md and .json.
import { parseArgs } from "node:util";
import type { Kind } from "../../test/e2e/server-process.ts";
import { chosen, type Figures, type Row, sideBySide } from "../side-by-side.ts";
import { farCalls, farDownloads, narrowList } from "./far-client.ts";
import { brokenLink, farFailover, nearCalls } from "./far-members.ts";

const { values: options } = parseArgs({
  options: {
    pairs: { type: "string", default: "3" },
    "round-trips": { type: "string", default: "2,40,160" },
    only: { type: "string" },
  },
});

const atEachDistance = (
  name: string,
  title: string,
  sample: (kind: Kind, roundTripMs: number) => Promise<Figures>,
  goals: Row["goals"],
): Row[] =>
  options["round-trips"].split(",").map((roundTripMs) => ({
    name: `${name}-${roundTripMs}`,
    title: `${title}, ${roundTripMs} ms`,
    sample: (kind) => sample(kind, Number(roundTripMs)),
    goals,
  }));

const rate = { "puts of 200 kB a second": { atLeast: 1 } };

const rows: readonly Row[] = [
  ...atEachDistance("client", "a far client", farCalls, rate),
  ...atEachDistance("tools", "a far etcdctl", farDownloads, { "snapshot save, ms": { atMost: 1 } }),
  ...atEachDistance("members", "far members", nearCalls, rate),
  ...atEachDistance("break", "a broken peer link", brokenLink, {}),
  ...atEachDistance("failover", "a killed leader", farFailover, {
    "ms without a write": { atMost: 1 },
    terms: { atMost: 1, own: true },
  }),
  { name: "narrow", title: "our client lists 1 MB at 4 Mbit/s", sample: narrowList, goals: {} },
];

await sideBySide({
  name: "distance",
  rows: chosen(rows, options.only),
  pairs: Number(options.pairs),
  about: [
    "Members, load and relay share the machine. The relay loses no packets, and has no slow start.",
  ],
  writesResults: true,
});
