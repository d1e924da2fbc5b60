// Presents the review of a change: prints its findings, and refuses the change if one of them blocks.
import { counted, escapeForTerminal, shellLine } from "../../../base/index.ts";
import {
  blockersOf,
  type Choices,
  type Finding,
  type FindingKind,
  isOverridable,
  isWarning,
  type Overwrites,
  type Plan,
} from "../../operations/index.ts";
import { type Call, ExitError, writeCsvRecord } from "../../../io/command-line/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { Refusal } from "../../command-support/index.ts";
import { bytesJson } from "../json.ts";

/** Of each kind. A schema that covers few settings would otherwise fill the log. */
const printedMaxOf = (kind: FindingKind): number => (kind === "unchecked" ? 10 : 100);

/** Reads a flag that not every reviewing command has. */
const isSet = ({ flags }: Call, name: string): boolean => flags.isChanged(name) && flags.bool(name);

const namesIn = ({ flags }: Call, flag: string): readonly string[] =>
  flags.isChanged(flag) ? flags.strings(flag) : [];

/** Whoever pipes a secret in and gives its exact name means to set it, unlike a pipeline with its files. */
function overwritesOf(call: Call): Overwrites {
  // People type a space after a comma, and a name may begin with one too.
  const overwrite = namesIn(call, "overwrite").flatMap((name) => [name, name.trim()]);
  const exclude = namesIn(call, "exclude");
  if (overwrite.some((name) => exclude.includes(name)))
    throw new ExitError(128, "--overwrite and --exclude cannot have the same name");
  const isPiped = call.arguments.every((each) => each === "-" || each.endsWith("=-"));
  const piped = isPiped ? namesIn(call, "secret").filter((name) => !name.endsWith("*")) : [];
  return { overwrite: [...overwrite, ...piped], exclude };
}

/** Reads the flags that all reviewed commands share. */
export function choicesOf(call: Call): Choices {
  const secret = namesIn(call, "secret");
  const notSecret = namesIn(call, "not-secret");
  if (secret.some((name) => notSecret.includes(name)))
    throw new ExitError(128, "--secret and --not-secret cannot have the same name");
  return {
    isRequest: isSet(call, "request"),
    reason: call.flags.isChanged("reason") ? call.flags.string("reason") : "",
    secret,
    notSecret,
    overwrites: overwritesOf(call),
    requiresSchema: isSet(call, "validate"),
  };
}

export const findingsJson = (findings: readonly Finding[]): object[] =>
  findings.map(({ kind, key, blocks, text, names }) => ({
    kind,
    ...(key && bytesJson("key", key)),
    blocks,
    text,
    names,
  }));

const hints: Partial<Record<FindingKind, string>> = {
  secret: "to promote a key that is left out, name it in addition to --all",
  "on-purpose": "to promote a key that is left out, name it in addition to --all",
  inherited: "to promote a key that is left out, name it in addition to --all",
  "target-only": "to delete a key that only the target has, name it and add --delete",
};

function labelOf(call: Call, finding: Finding): string {
  if (!finding.blocks) return isWarning(finding) ? "warning: " : "";
  return isOverridable(finding) && isSet(call, "override-check") ? "overridden: " : "problem: ";
}

export function printFindings(call: Call, findings: readonly Finding[]): void {
  const counts = new Map<FindingKind, number>();
  const printed = findings.filter(({ kind }) => {
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    return counts.get(kind)! <= printedMaxOf(kind) || call.flags.bool("full");
  });
  const print = (finding: Finding): void => call.err(`${labelOf(call, finding)}${finding.text}\n`);
  for (const finding of printed) if (!finding.blocks) print(finding);
  if (printed.length < findings.length)
    call.err(`${counted(findings.length - printed.length, "more finding")}; --full lists them\n`);
  for (const hint of new Set(findings.flatMap(({ kind }) => hints[kind] ?? [])))
    call.err(`hint: ${hint}\n`);
  for (const finding of printed) if (finding.blocks) print(finding);
}

type Reviewed = Pick<Plan, "findings" | "mayMove">;

function remedyOf(finding: Finding, { mayMove }: Reviewed, verb: string): string | undefined {
  if (finding.kind === "failed-canary")
    return "run the canary again until it passes, or add --override-check";
  if (finding.kind === "equalized")
    return "if that value is meant, add --override-check, or --overwrite NAME to apply or import";
  if (finding.kind === "emptying") return undefined;
  if (finding.isEarlierValue === true)
    return "an earlier value may have leaked, so put the stored one into the file. If you do want the earlier one, first store it with `quorate set`, in one command with any secret that must change with it";
  if (finding.kind === "secret-conflict" && finding.conflict?.cause === "deleted")
    return "to leave the secret deleted, remove it from the file. To have it again, first store its new value with `quorate set`";
  if (finding.kind === "secret-conflict" && finding.conflict !== undefined)
    return "a file replaces only a secret that it owns, even with --overwrite. Make the two equal first: put the stored secret into the file, or store the file's with `quorate set`. If the file has a placeholder, leave it empty, or add --exclude NAME";
  if (finding.conflict?.cause === "other-file")
    return "a file is known by its path from the working directory, so run every job in the same one. To rename a file, change no value in that commit. To remove one, first apply it with {} as its content";
  if (isOverridable(finding)) return "to go ahead although a check fails, add --override-check";
  if (finding.kind === "newer-target")
    return "to overwrite a newer key, name it in addition to --all. To keep it, promote it back first, or name only the other keys";
  if (finding.isAboutWholeFile === true)
    return "to keep what is stored, put it into the file. To replace it with the file, add --overwrite NAME, with the key's name without its prefix";
  if (finding.kind === "conflict")
    return "to keep a change, copy it into the files. To take it back, add --overwrite NAME, with the key's name without its prefix. --exclude NAME leaves a setting to others";
  if (finding.kind === "secret-conflict" && verb === "set")
    return "if that is intended, add --overwrite NAME";
  if (finding.kind === "secret-conflict")
    return "add --exclude NAME if the file has a placeholder, or --overwrite NAME to replace the secret, with the key's name without its prefix";
  if (finding.kind !== "looks-secret") return undefined;
  const secret = mayMove ? "--secret NAME or " : "";
  const all =
    finding.isGuess === true
      ? `'*' answers for all that only look secret, and "writeOnly": false in the schema does so for good`
      : "A secret of another environment needs its exact name in --not-secret";
  return `${mayMove ? "" : "if it is no secret, "}add ${secret}--not-secret NAME, with the key's name without its prefix. ${all}`;
}

/** The list has the names that were given too, so that it can replace them. */
function overwriteRemedyOf(call: Call, blockers: readonly Finding[]): string | undefined {
  const names = blockers.flatMap((each) => each.names ?? []);
  if (names.length === 0) return undefined;
  const list = writeCsvRecord([...new Set([...namesIn(call, "overwrite"), ...names])]);
  return `if the files are right, run once with ${escapeForTerminal(shellLine(["--overwrite", list]))}`;
}

/**
 * Prints the findings, and returns true if the user overrides a failed check.
 *
 * @throws Refusal if a finding blocks the change.
 */
export function checkFindings(call: Call, review: Reviewed, verb: string): boolean {
  const { findings } = review;
  printFindings(call, findings);
  const blockers = blockersOf(findings, { overrides: isSet(call, "override-check") });
  if (blockers.length === 0) return findings.some(isOverridable);
  const error = `nothing was ${verb}, because of the ${blockers.length === 1 ? "problem" : counted(blockers.length, "problem")} above`;
  if (isJson(call)) call.out(jsonLine({ findings: findingsJson(findings), error }));
  const remedies = new Set(blockers.flatMap((each) => remedyOf(each, review, verb) ?? []));
  const overwriting = overwriteRemedyOf(call, blockers);
  if (overwriting !== undefined) remedies.add(overwriting);
  throw new Refusal(error, [...remedies].join("\nhint: ") || undefined);
}
