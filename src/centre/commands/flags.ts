// The flags that several commands share.
import { flags } from "../../io/command-line/index.ts";

const { bool } = flags;

export const dryRun = bool("dry-run", "show what would be done, and do nothing");
export const json = bool("json", "print JSON; the same as -w json");

/** The flags of every command that prints values. */
export const valueFlags = [
  bool("full", "do not truncate long values"),
  bool("show-secrets", "print the values of secrets, which are otherwise hidden"),
];

export const overrideCheck = bool(
  "override-check",
  "go ahead although a value does not fit the schema, machines would refuse the settings, or a canary has failed",
);

export const notSecret = flags.strings(
  "not-secret",
  "names that only look secret; a trailing * matches a prefix",
);

export const overwrite = flags.strings(
  "overwrite",
  "names that the files may replace although they are secrets, or somebody else has changed them; a trailing * matches a prefix",
);

/** The flags of every command whose changes are reviewed. */
export const reviewFlags = [
  overrideCheck,
  bool("validate", "write nothing unless a usable schema covers every changed setting"),
  flags.strings(
    "secret",
    "names to store as secrets; db/* matches a prefix, and * every name that looks secret",
  ),
  notSecret,
];

export const reasonFlags = [
  flags.string("reason", "record why the change is made or requested"),
  bool("request", "ask for approval instead of writing; needs --reason"),
];
