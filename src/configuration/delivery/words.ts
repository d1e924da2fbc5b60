// The states of a process, with the words that the console and the commands both show.

export type Tone = "good" | "accent" | "warn" | "bad" | "neutral";

const lacks = (tone: Tone, label: string, text: string) => ({ tone, label, text, has: false });
const has = (tone: Tone, label: string, text: string) => ({ tone, label, text, has: true });

/** Ordered from the most urgent to the least. */
export const words = {
  "other-prefixes": lacks("bad", "other prefixes", "Its arguments differ from the definition."),
  "reload-failed": lacks("bad", "reload failed", "Its reload command fails, and is being retried."),
  unreachable: lacks("bad", "stale", "It cannot read the keys in time."),
  "read-refused": lacks("bad", "stale", "The cluster refuses to let it read the keys."),
  "no-definition": lacks(
    "bad",
    "stale",
    "The definition is missing or invalid, or lacks its environment.",
  ),
  "no-keys": lacks("bad", "refused", "Keys that it needs are missing."),
  "invalid-settings": lacks("bad", "refused", "The keys do not fit its format or its schema."),
  "check-failed": lacks("bad", "refused", "Its check command rejects the new content."),
  "write-failed": lacks("bad", "stale", "It cannot write its file."),
  stale: lacks("bad", "stale", "It reports a reason that this release does not know."),
  denied: lacks(
    "bad",
    "no permission",
    "Its roles do not let it take part, so it has the stored values.",
  ),
  invalid: lacks(
    "bad",
    "refused",
    "It does not understand the canary, so it has the stored values.",
  ),
  kept: has("warn", "still has it", "It has the canary, but cannot deliver the current settings."),
  lingering: lacks(
    "warn",
    "still has it",
    "It has the values of a canary that has ended, or may have them.",
  ),
  waiting: lacks("warn", "waiting", "It has not reported this yet."),
  unreadable: lacks("neutral", "unknown", "Its status cannot be read. It may run another release."),
  unknown: lacks(
    "neutral",
    "unknown",
    "It reads keys that you may not read, or that could not be compared.",
  ),
  canary: lacks("accent", "canary", "It has a request that is not approved yet."),
  skipped: has("accent", "skipped", "Its --allow keeps all or part of this out of its file."),
  overridden: has("accent", "overridden", "A later prefix overrides all or part of this."),
  unchecked: has(
    "accent",
    "not checked",
    "It has read this, but its --allow or a later prefix could not be checked.",
  ),
  delivered: has("good", "delivered", ""),
  reverted: lacks("neutral", "stored values", "It does not have the request."),
  silent: lacks("warn", "silent", "Its process has died or cannot reach the cluster."),
  restarted: lacks("warn", "restarted", "Its process has exited, and another has started."),
  stopped: lacks("neutral", "stopped", "Its process was stopped."),
};

export type State = keyof typeof words;
export const states = Object.keys(words) as State[];
