// Bugs of a member that repairs itself.
import { type Mutant, mutantsOf } from "./mutant.ts";

export const healingMutants: readonly Mutant[] = mutantsOf("damage", [
  [
    "repair-votes-early",
    "a member votes before it has the entries back that it acknowledged",
    "server/healing/healer.ts",
    "    server.raft.abstains = true;\n",
    "",
  ],
  [
    "repair-forgets-the-term",
    "the new log of a repaired member begins in the first term",
    "server/healing/set-aside.ts",
    "term: forgottenTerm + 1",
    "term: Math.min(forgottenTerm, 1)",
  ],
  [
    "repair-overlooks-a-lost-log",
    "a member without its log starts as a new one",
    "server/healing/healer.ts",
    "    if (this.#roster === undefined || this.#repair !== undefined) return;\n",
    "    if (!walExists(disk, walDirectory)) this.#forget();\n",
  ],
]);
