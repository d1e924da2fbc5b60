// Bugs of a member that repairs itself.
import { type Mutant, mutantsOf } from "./mutant.ts";

export const healingMutants: readonly Mutant[] = mutantsOf("damage", [
  [
    "repair-votes-early",
    "a member votes before it has the entries back that it acknowledged",
    "server/extensions/healing/healer.ts",
    "    member.raft.abstains = true;\n",
    "",
  ],
  [
    "repair-forgets-the-term",
    "the new log of a repaired member begins in the first term",
    "server/extensions/healing/set-aside.ts",
    "term: forgottenTerm + 1",
    "term: Math.min(forgottenTerm, 1)",
  ],
  [
    "repair-overlooks-a-lost-log",
    "a member without its log starts as a new one",
    "server/extensions/healing/healer.ts",
    "    if (this.#roster === undefined || this.#repair !== undefined) return;\n",
    "    if (!walExists(disk, walDirectory)) this.#forget();\n",
  ],
]);

export const foundingMutants: readonly Mutant[] = mutantsOf("foundings", [
  [
    "founding-unchecked-at-start",
    "a member joins peers that have founded the cluster anew",
    "server/extensions/healing/founding-monitor.ts",
    'if (founding === "anew") return done(new FoundedAnewError());',
    "",
  ],
  [
    "founding-unchecked-before-repair",
    "the only true copy is repaired from peers that have founded the cluster anew",
    "server/extensions/healing/inquiry.ts",
    'foundingOf(this.#deps.roster, members) === "anew"',
    "false",
  ],
  [
    "founding-unchecked-in-snapshot",
    "the snapshot of peers that have founded the cluster anew replaces the only true copy",
    "server/extensions/healing/founding-monitor.ts",
    'foundingOf(this.#own(), members) === "anew"',
    "false",
  ],
  [
    "founding-unchecked-under-new-leader",
    "a member that was cut off follows peers that have founded the cluster anew",
    "server/extensions/healing/founding-monitor.ts",
    'if (founding === "anew" && !loop.isStopped) fail(new FoundedAnewError());',
    "",
  ],
  [
    "founding-unchecked-as-leader",
    "a member that such peers have elected keeps running, and commits nothing",
    "server/extensions/healing/founding-monitor.ts",
    'if (loop.isLeader && this.#isQuorumUnaware) return done("anew");',
    "",
  ],
]);
