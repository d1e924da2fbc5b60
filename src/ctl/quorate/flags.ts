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
