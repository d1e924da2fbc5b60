// Bugs of requests that are applied in steps.
import { type Mutant, mutantsOf } from "./mutant.ts";

export const stepMutants: readonly Mutant[] = mutantsOf("seeds", [
  [
    "commit-amid-a-deletion",
    "K4: a commit takes with it what a deletion in steps has deleted so far",
    "io/backend/backend.ts",
    "    if (this.isHeld) return false;\n",
    "",
  ],
  [
    "half-a-deletion-is-read",
    "K4: between two steps a range sees what is alive just then",
    "core/mvcc/store.ts",
    "return this.#paused?.nextRevision ?? this.readRevision;",
    "return this.readRevision;",
  ],
  [
    "applied-before-the-last-step",
    "what stands behind a deletion in steps is applied before its end",
    "server/member/turn/applied-entries.ts",
    "return outcome !== undefined && this.#applied(entry, outcome);",
    "if (outcome !== undefined) this.#applied(entry, outcome);\n" +
      "        else this.#advance(entry);\n        return outcome !== undefined;",
  ],
  [
    "installed-amid-a-deletion",
    "a snapshot's state takes the place of one that a deletion in steps goes on changing",
    "server/member/turn/apply-thread.ts",
    "    if (this.#messages.length === 0) task();\n    else this.#whenIdle = task;",
    "    task();",
  ],
  [
    "deletion-not-published",
    "W3: who watches does not hear of a deletion in steps",
    "core/mvcc/watch/hub.ts",
    "    this.#defer(this.#synced.takeWithin(range.key, range.end), revision);",
    "    if (range.key.length > 1e9) this.#markUnsynced([], revision);",
  ],
]);
