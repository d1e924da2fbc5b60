// quorate apply.
import { errorText, escapeForTerminal } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { withErrorsApart } from "../../command-support/index.ts";
import { isJson, jsonLine, suggestedCommand } from "../../../terminal/printing/index.ts";
import {
  apply,
  type ApplyOutcome,
  type ApplyPlan,
  type ApplyTarget,
  type GivenFile,
  type Imported,
  type NamedTarget,
  readApplyTarget,
} from "../../operations/index.ts";
import { escapeBytes, keyCount } from "../../values/index.ts";
import { readInput } from "../import-input.ts";
import { choicesOf, findingsJson, printFindings } from "../keys/review.ts";
import { checkReasonFlags } from "../keys/submit.ts";
import { printInformation, printWarnings, readImport } from "../keys/transfer.ts";
import {
  changeJson,
  changeLine,
  outcomeJson,
  outcomeText,
  submitPlan,
  type Submitted,
} from "../present-plan.ts";
import { checkDelivery, checkWaitFlags, waitForDelivery } from "./wait.ts";
import { relativePathOf, sourcesOf } from "./whole-files.ts";
import { type CentreCall, withCentreCall } from "../centre.ts";

function checkFlags(call: Call): void {
  const { flags } = call;
  const isShared = flags.string("prefix") !== "";
  if (flags.string("app") === "" || (flags.string("env") === "" && !isShared))
    throw new ExitError(128, "apply requires --app and --env, or --app and --prefix");
  const ofEnvironment = ["env", "schema", "wait"].find((name) => flags.isChanged(name));
  if (isShared && ofEnvironment !== undefined)
    throw new ExitError(128, `--prefix and --${ofEnvironment} cannot be used together`);
  if (
    call.arguments.length === 0 &&
    (flags.string("schema") === "" || flags.bool("prune") || flags.bool("only-secrets"))
  )
    throw new ExitError(128, "name the files to apply");
  if (flags.bool("check") && flags.bool("request"))
    throw new ExitError(128, "--check and --request cannot be used together");
  const ofSettings = ["prune", "request", "not-secret"].find((name) => flags.isChanged(name));
  if (flags.bool("only-secrets") && ofSettings !== undefined)
    throw new ExitError(128, `--only-secrets and --${ofSettings} cannot be used together`);
  checkWaitFlags(call, ["check", "dry-run", "request"]);
  checkReasonFlags(call);
}

const contentOf = (call: Call, path: string): Promise<Uint8Array> =>
  readInput(call, path).catch((error: unknown) => {
    throw new ExitError(2, escapeForTerminal(`${path}: ${errorText(error)}`));
  });

async function namedTargetOf(call: Call): Promise<NamedTarget> {
  const app = call.flags.string("app");
  const prefix = call.flags.string("prefix");
  if (prefix !== "") return { kind: "shared", app, prefix };
  const path = call.flags.string("schema");
  const schema = path === "" ? undefined : { path, value: await contentOf(call, path) };
  return { kind: "environment", app, env: call.flags.string("env"), schema };
}

const profilesOf = ({ flags }: Call): string[] =>
  flags.strings("profile").map((each) => each.trim());

/** Standard input and pipes have the same name for any content. */
const isNamed = (path: string): boolean => path !== "-" && !/^\/(?:dev|proc)\//.test(path);

async function readWholeFile(call: Call, path: string, key: string): Promise<Imported> {
  const origin = escapeForTerminal(path);
  call.err(`reading ${origin} as the whole value of ${escapeForTerminal(key)}\n`);
  const keys = [{ key: Buffer.from(key), value: await contentOf(call, path), origin }];
  return { name: path, format: "list", keys, omitted: [], notes: [], profiles: [] };
}

async function readFiles(call: Call, target: ApplyTarget): Promise<GivenFile[]> {
  const { definition } = target.application;
  const options = {
    prefix: Buffer.from(target.prefix),
    separator: definition.separator,
    profiles: profilesOf(call),
    asWritten: false,
  };
  const files: GivenFile[] = [];
  for (const { path, keyName } of await sourcesOf(call, definition)) {
    const imported =
      keyName === undefined
        ? await readImport(call, path, target.allowedTypes, options)
        : await readWholeFile(call, path, target.prefix + keyName);
    printWarnings(call, imported.notes);
    const isWhole = keyName !== undefined;
    files.push({ path: isNamed(path) ? relativePathOf(path) : undefined, imported, isWhole });
  }
  return files;
}

function printChanges(call: Call, { changes, findings }: ApplyPlan, fields: object): void {
  if (!isJson(call)) return call.out(changes.map((each) => changeLine(call, each)).join(""));
  call.out(
    jsonLine({ ...fields, changes: changes.map(changeJson), findings: findingsJson(findings) }),
  );
}

function reportDrift(call: Call, plan: ApplyPlan): number {
  const { count, mayDiffer } = plan.drift;
  printChanges(call, plan, { differs: mayDiffer });
  printFindings(call, plan.findings);
  if (count > 0) call.err(`the files differ in ${keyCount(count)}\n`);
  else call.err(mayDiffer ? "the files may differ\n" : "no differences\n");
  return mayDiffer ? 1 : 0;
}

/** Returns the fields for --json. */
function reportSuperseded(call: Call, superseded: ApplyOutcome["superseded"]): object {
  const isDryRun = call.flags.bool("dry-run");
  for (const { id, isOwn } of superseded) {
    const key = escapeBytes(id);
    const command = suggestedCommand(call, ["quorate", "request", "withdraw"], { key });
    call.err(
      isOwn
        ? `your request ${key} ${isDryRun ? "would be" : "is"} withdrawn, because these files supersede it\n`
        : `warning: these files supersede somebody else's request ${key}, which stays open. To withdraw it, run ${command}\n`,
    );
  }
  if (superseded.length === 0) return {};
  return {
    superseded: superseded.map(({ id, isOwn }) => ({
      request: escapeBytes(id),
      isWithdrawn: isOwn && !isDryRun,
    })),
  };
}

function summaryOf(call: Call, plan: ApplyPlan, outcome: Submitted, prefix: string): string {
  const { changes, findings } = plan;
  if (changes.length > 0 || "id" in outcome)
    return outcomeText(call, outcome, { verb: "applied", changes, prefix: Buffer.from(prefix) });
  // A secret that this user cannot see may still stop the run of somebody who can.
  return findings.some(({ kind }) => kind === "not-compared")
    ? "no setting differs, but the secrets were not compared\n"
    : "nothing to do\n";
}

async function submit(call: CentreCall, plan: ApplyPlan, target: ApplyTarget): Promise<void> {
  const { flags } = call;
  // Even a run without changes may write, since it withdraws requests.
  const checked = flags.bool("dry-run")
    ? { ...plan, run: async () => ({ kind: "planned" }) as const }
    : plan;
  const outcome = await submitPlan<Submitted<ApplyOutcome>>(call, checked, "applied");
  if (!isJson(call)) printChanges(call, plan, {});
  call.err(summaryOf(call, plan, outcome, target.prefix));
  const superseded = outcome.kind === "planned" ? await plan.superseded() : outcome.superseded;
  const closed = reportSuperseded(call, superseded);
  // A job that was interrupted has nothing to write when it runs again, but must still wait.
  const environment = { app: flags.string("app"), env: flags.string("env") };
  const change = outcome.kind === "written" ? plan.deliveredAt(outcome.revision) : undefined;
  const delivery = await waitForDelivery(call, { kind: "current", environment, change });
  if (isJson(call)) printChanges(call, plan, { ...outcomeJson(outcome), ...closed, delivery });
  checkDelivery(call, delivery);
}

async function runApply(call: CentreCall): Promise<number> {
  const { centre, flags } = call;
  const target = await readApplyTarget(centre, await namedTargetOf(call));
  const paths = call.arguments.length > 0 ? call.arguments : [flags.string("schema")];
  const plan = await apply(centre, {
    ...choicesOf(call),
    target,
    files: await readFiles(call, target),
    paths: paths.filter(isNamed).map(relativePathOf),
    profiles: profilesOf(call),
    prunes: flags.bool("prune"),
    areSecrets: flags.bool("only-secrets"),
    isCheck: flags.bool("check"),
  });
  printInformation(call, plan.notes);
  printWarnings(call, plan.notes);
  if (flags.bool("check")) return reportDrift(call, plan);
  await submit(call, plan, target);
  return 0;
}

export function applyCommand(call: Call): Promise<number | void> {
  checkFlags(call);
  return withErrorsApart(() => withCentreCall(call, runApply));
}
