// The states of a process, with the words that the console and the commands both show.

/**
 * What a state or a verdict means for a decision, from the worst to the best. `pending` and `unknown` may
 * still become `delivered`. `partial` will not: a key is skipped or overridden, or a machine is hidden.
 */
export const outcomes = ["failed", "pending", "unknown", "partial", "delivered"] as const;
export type Outcome = (typeof outcomes)[number];

/** The colour of each outcome. It is only for display, and nothing may decide by it. */
export const tones = {
  failed: "bad",
  pending: "warn",
  unknown: "neutral",
  partial: "accent",
  delivered: "good",
} as const satisfies Record<Outcome, string>;
export type Tone = (typeof tones)[Outcome];

const lacks = (outcome: Outcome, label: string, text: string) => ({
  outcome,
  label,
  text,
  has: false,
});
const has = (outcome: Outcome, label: string, text: string) => ({
  outcome,
  label,
  text,
  has: true,
});

/** Ordered from the most urgent to the least. */
export const words = {
  "still-down": lacks(
    "failed",
    "went back",
    "Its program failed with this, and is not healthy with its last good settings either.",
  ),
  "went-back": lacks(
    "failed",
    "went back",
    "Its program failed with this, so it gets its last good settings again.",
  ),
  unhealthy: lacks("failed", "not healthy", "Its program fails the health check."),
  held: lacks("failed", "held back", "Another machine has failed with this."),
  "needs-restart": lacks(
    "failed",
    "needs a restart",
    "Its program was started with other variables, and without --watch.",
  ),
  "no-turn": lacks("failed", "no permission", "Its roles do not let it take a turn."),
  "other-prefixes": lacks("failed", "other prefixes", "Its arguments differ from the definition."),
  "reload-failed": lacks(
    "failed",
    "reload failed",
    "Its reload command fails, and is being retried.",
  ),
  unreachable: lacks("failed", "stale", "It cannot read the keys in time."),
  "read-refused": lacks("failed", "stale", "The cluster refuses to let it read the keys."),
  "no-definition": lacks(
    "failed",
    "stale",
    "The definition is missing or invalid, or lacks its environment.",
  ),
  "no-keys": lacks("failed", "refused", "Keys that it needs are missing."),
  "invalid-settings": lacks("failed", "refused", "The keys do not fit its format or its schema."),
  "check-failed": lacks("failed", "refused", "Its check command rejects the new content."),
  "write-failed": lacks("failed", "stale", "It cannot write its file."),
  stale: lacks("failed", "stale", "It reports a reason that this release does not know."),
  denied: lacks(
    "failed",
    "no permission",
    "Its roles do not let it take part, so it has the stored values.",
  ),
  invalid: lacks(
    "failed",
    "refused",
    "It does not understand the canary, so it has the stored values.",
  ),
  kept: has(
    "pending",
    "still has it",
    "It has the canary, but cannot deliver the current settings.",
  ),
  lingering: lacks(
    "pending",
    "still has it",
    "It has the values of a canary that has ended, or may have them.",
  ),
  interrupted: lacks(
    "pending",
    "held back",
    "Another machine has stopped or vanished while it tried this, and none like it is healthy with it yet.",
  ),
  trying: lacks(
    "pending",
    "has the turn",
    "It delivers this, and waits until its program stays healthy.",
  ),
  starting: lacks(
    "pending",
    "starting",
    "Its program is new or was down, so it needed no turn. It has not stayed healthy yet.",
  ),
  queued: lacks("pending", "waits for its turn", "Other machines take this first."),
  waiting: lacks("pending", "waiting", "It has not reported this yet."),
  unreadable: lacks("unknown", "unknown", "Its status cannot be read. It may run another release."),
  unknown: lacks(
    "unknown",
    "unknown",
    "It reads keys that you may not read, or that could not be compared.",
  ),
  canary: lacks("partial", "canary", "It has a request that is not approved yet."),
  skipped: has("partial", "skipped", "Its --allow keeps all or part of this out of its file."),
  overridden: has("partial", "overridden", "A later prefix overrides all or part of this."),
  unchecked: has("partial", "not checked", "It has read this."),
  uncompared: has("partial", "not checked", "It has the settings."),
  delivered: has("delivered", "delivered", ""),
  reverted: lacks("unknown", "stored values", "It does not have the request."),
  silent: lacks("pending", "silent", "Its process has died or cannot reach the cluster."),
  restarted: lacks("pending", "restarted", "Its process has exited, and another has started."),
  exited: lacks("failed", "stopped", "Its program has exited by itself."),
  stopped: lacks("unknown", "stopped", "Its process was stopped."),
};

export type State = keyof typeof words;
export const states = Object.keys(words) as State[];
