// Planted bugs in what a member does when its disk is full.
import { type Mutant, mutantsOf } from "./mutant.ts";

const policy = "server/member/upkeep/full-disk.ts";
const question = "server/member/upkeep/peers-space.ts";

export const fullDiskMutants: readonly Mutant[] = mutantsOf("full disks", [
  [
    "full-member-always-refuses",
    "a full member refuses writes although the others have space",
    policy,
    "this.#leave(others.ids);",
    "this.#refuse();",
  ],
  [
    "full-member-never-refuses",
    "a full member that stays uses up its reserve",
    policy,
    'return this.#state === "refuses" && this.#isFullNow();',
    "return false;",
  ],
  [
    "full-member-asks-once",
    "a full member does not notice that the others have space again",
    policy,
    "this.#nextQuestionMs = clock.nowMs() + options.heartbeatMs;",
    "this.#nextQuestionMs = Infinity;",
  ],
  [
    "full-member-claims-space",
    "members whose disks are full count on each other",
    policy,
    'if (this.isLeaving || this.#isFullNow()) return "no";',
    "",
  ],
  [
    "full-member-never-leaves",
    "a full member keeps its clients although it cannot write its log",
    policy,
    "this.#host.fullDisk!.leave(new FullDiskExit());",
    "",
  ],
  [
    "silence-means-space",
    "a full member counts on a member that is down",
    question,
    'if (base === undefined) return responded("no");',
    'if (base === undefined) return responded("yes");',
  ],
]);
