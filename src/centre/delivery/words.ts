// What users see of a process: one of six outcomes, and a sentence with the reason. The commands and the console share them.

/**
 * What a process or a verdict means for a decision, from the worst to the best. `pending` and `unknown` may
 * still become `delivered`. `partial` will not: a key is skipped or overridden, or a machine is hidden.
 */
export const outcomes = ["failed", "pending", "unknown", "partial", "delivered"] as const;
export type Outcome = (typeof outcomes)[number];

/** A process that has ended is outside the count, so no verdict has its outcome. */
export type RowOutcome = Outcome | "ended";

/** The colour of each outcome. It is only for display, and nothing may decide by it. */
export const tones = {
  failed: "bad",
  pending: "warn",
  unknown: "neutral",
  partial: "accent",
  delivered: "good",
  ended: "neutral",
} as const satisfies Record<RowOutcome, string>;
export type Tone = (typeof tones)[RowOutcome];

/** The reasons of each outcome, by their codes, from the most urgent to the least. */
const reasons = {
  failed: {
    "still-down":
      "It went back, because its program failed with this, and is not healthy with its last good settings either.",
    "went-back": "It went back to its last good settings, because its program failed with this.",
    unhealthy: "Its program fails the health check.",
    held: "It is held back, because another machine has failed with this.",
    "needs-restart":
      "Its program needs a restart, because it was started with other variables, and without --watch.",
    "no-turn": "Its roles do not let it take a turn.",
    "other-prefixes": "Its arguments differ from the definition.",
    "reload-failed": "Its reload command fails, and is being retried.",
    unreachable: "It cannot read the keys in time.",
    "read-refused": "The cluster refuses to let it read the keys.",
    "no-definition": "The definition is missing or invalid, or lacks its environment.",
    "no-keys": "Keys that it needs are missing.",
    "invalid-settings": "The keys do not fit its format or its schema.",
    "check-failed": "Its check command rejects the new content.",
    "write-failed": "It cannot write its file.",
    stale: "It reports a reason that this release does not know.",
    denied: "Its roles do not let it take part, so it has the stored values.",
    invalid: "It does not understand the canary, so it has the stored values.",
  },
  pending: {
    kept: "It has the canary, but cannot deliver the current settings.",
    lingering: "It still has the values of a canary that has ended, or may have them.",
    interrupted:
      "It is held back, because another machine has stopped or vanished while it tried this, and none like it is healthy with it yet.",
    trying: "It has the turn, and waits until its program stays healthy with this.",
    starting: "Its program is starting, or was down. It has not stayed healthy yet.",
    queued: "It waits for its turn.",
    waiting: "It has not reported this yet.",
  },
  unknown: {
    unreadable: "Its status cannot be read. It may run another release.",
    unknown: "It reads keys that you may not read, or that could not be compared.",
    reverted: "It has the stored values, and not the request.",
  },
  partial: {
    canary: "It has the canary of a request that is not approved yet.",
    skipped: "Its --allow keeps all or part of this out of its file.",
    overridden: "A later prefix overrides all or part of this.",
    unchecked: "It has read this.",
    uncompared: "It has the settings.",
  },
  delivered: { delivered: "" },
  ended: {
    silent: "Its process has died or cannot reach the cluster.",
    restarted: "Its process has exited, and another has started.",
    exited: "Its program has crashed.",
    stopped: "Its process was stopped.",
  },
} satisfies Record<RowOutcome, Record<string, string>>;

/** The code of a reason. */
export type State = { [Each in RowOutcome]: keyof (typeof reasons)[Each] }[RowOutcome];

interface Words {
  readonly outcome: RowOutcome;
  readonly text: string;
  /** The process has what was asked for, so a wait accepts it. */
  readonly has: boolean;
}

const having: readonly string[] = [
  "kept",
  "skipped",
  "overridden",
  "unchecked",
  "uncompared",
  "delivered",
] satisfies State[];

export const words = Object.fromEntries(
  Object.entries(reasons).flatMap(([outcome, texts]) =>
    Object.entries(texts).map(([state, text]) => [
      state,
      { outcome, text, has: having.includes(state) },
    ]),
  ),
) as Record<State, Words>;

export const states = Object.keys(words) as State[];
