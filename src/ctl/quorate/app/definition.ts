// app create, edit, delete and move-secrets.
import { readFile } from "node:fs/promises";
import { errorText, escapeForTerminal } from "../../../base/index.ts";
import type { Etcd, Pair } from "../../../client/index.ts";
import {
  declaredApplicationOf,
  type ReadAtOptions,
  readApplications,
} from "../../../configuration/applications/index.ts";
import {
  newEnvironment,
  planDefinition,
  planSecretMove,
  type SecretChoice,
} from "../../../configuration/definitions/index.ts";
import { readPermissions } from "../../../configuration/history/index.ts";
import { userNameOf } from "../../../connection/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import {
  definitionKeyOf,
  encodeDefinition,
  type Environment,
  parseDefinition,
  renderFormats,
  whyInvalidName,
} from "../../../settings/index.ts";
import { choiceOf } from "../arguments.ts";
import { type ValueCall, withValues } from "../shown-values.ts";
import { runDefinitionPlan } from "./run-plan.ts";

interface Subject {
  readonly name: string;
  readonly stored: Pair | undefined;
  readonly options: ReadAtOptions;
}

const withDefinition = (
  plain: Call,
  work: (call: ValueCall, etcd: Etcd, subject: Subject) => Promise<number | void>,
): Promise<number | void> =>
  withValues(plain, async (call, etcd, settings) => {
    const name = call.arguments[0]!;
    const invalid = whyInvalidName(name);
    if (invalid !== undefined) throw new ExitError(128, invalid);
    const permissions = await readPermissions(etcd, await userNameOf(settings));
    const { pairs, revision } = await etcd.list(definitionKeyOf(name)).first();
    return work(call, etcd, { name, stored: pairs[0], options: { at: revision, permissions } });
  });

const fieldFlags = ["env", "prefixes", "format", "differ", "files"];

/** An environment that stays keeps its prefixes. */
function environmentsOf({ flags }: Call, name: string, stored?: Uint8Array): Environment[] {
  const parsed = stored && parseDefinition(stored);
  const earlier = parsed === undefined || "problem" in parsed ? [] : parsed.environments;
  const templates = flags.strings("prefixes");
  const added = flags.strings("env").filter((each) => !earlier.some((old) => old.name === each));
  if (added.length === 0 && templates.length > 0)
    throw new ExitError(
      128,
      "--prefixes is for new environments. To change others, use --definition",
    );
  const isConventional = ({ name: environment, prefixes }: Environment): boolean =>
    prefixes.at(-1) === `${name}/${environment}/` && prefixes.length === 2;
  if (added.length > 0 && templates.length === 0 && !earlier.every(isConventional))
    throw new ExitError(
      128,
      "this application has prefixes of its own, so give those of the new environment with --prefixes",
    );
  return flags
    .strings("env")
    .map(
      (each) => earlier.find((old) => old.name === each) ?? newEnvironment(name, each, templates),
    );
}

async function wantedValueOf(call: Call, name: string, stored?: Uint8Array): Promise<Uint8Array> {
  const { flags } = call;
  const file = flags.string("definition");
  const hasFields = fieldFlags.some((flag) => flags.isChanged(flag));
  if ((file !== "") === hasFields)
    throw new ExitError(
      128,
      "describe the application with flags such as --env, or with --definition",
    );
  if (file !== "")
    return readFile(file).catch((error: unknown) => {
      throw new ExitError(1, escapeForTerminal(errorText(error)));
    });
  const listOf = (flag: string) => (flags.isChanged(flag) ? flags.strings(flag) : undefined);
  const environments = environmentsOf(call, name, stored);
  if (environments.length === 0 && (stored === undefined || flags.isChanged("env")))
    throw new ExitError(128, "list the environments with --env, such as --env dev,staging,prod");
  const format = choiceOf(call, "format", renderFormats);
  const differ = listOf("differ");
  const files = listOf("files");
  return encodeDefinition(
    {
      ...(environments.length > 0 && { environments }),
      ...(format && { format }),
      ...(differ && { differ }),
      ...(files && { files }),
    },
    stored,
  );
}

export const create = (plain: Call): Promise<number | void> =>
  withDefinition(plain, async (call, etcd, { name, stored, options }) => {
    const value = await wantedValueOf(call, name);
    const plan = await planDefinition(etcd, { name, stored, value }, options);
    if (stored !== undefined && plan.changes.length > 0)
      throw new ExitError(
        1,
        `an application named ${escapeForTerminal(name)} already exists, with another definition`,
        "change it with `quorate app edit`",
      );
    return runDefinitionPlan(call, etcd, plan);
  });

export const edit = (plain: Call): Promise<number | void> =>
  withDefinition(plain, async (call, etcd, { name, stored, options }) => {
    if (stored === undefined)
      throw new ExitError(1, `there is no application named ${escapeForTerminal(name)}`);
    const value = await wantedValueOf(call, name, stored.bytes);
    const plan = await planDefinition(etcd, { name, stored, value }, options);
    return runDefinitionPlan(call, etcd, plan);
  });

export const remove = (plain: Call): Promise<number | void> =>
  withDefinition(plain, async (call, etcd, { name, stored, options }) => {
    const plan = await planDefinition(etcd, { name, stored, value: undefined }, options);
    if (plan.changes.length + plan.removals.length === 0)
      throw new ExitError(1, `there is no application named ${escapeForTerminal(name)}`);
    return runDefinitionPlan(call, etcd, plan);
  });

function secretChoiceOf({ flags }: Call): SecretChoice {
  const all = (["secret", "not-secret"] as const).filter((flag) =>
    flags.strings(flag).includes("*"),
  );
  if (all.length > 1) throw new ExitError(128, "only one of --secret and --not-secret can be '*'");
  const named = (flag: string): string[] => flags.strings(flag).filter((each) => each !== "*");
  return { secret: named("secret"), notSecret: named("not-secret"), others: all[0] };
}

export const moveSecrets = (plain: Call): Promise<number | void> =>
  withDefinition(plain, async (call, etcd, { name, stored, options }) => {
    const application = declaredApplicationOf(await readApplications(etcd, options), name);
    const move = await planSecretMove(etcd, application, secretChoiceOf(call), options);
    if (move.state === "undecided")
      throw new ExitError(
        1,
        `nothing was moved, because these settings look like secrets: ${escapeForTerminal(move.keyNames.join(", "))}`,
        "answer for each with --secret NAME or --not-secret NAME, or for all with --secret '*' or --not-secret '*'",
      );
    const plan = await planDefinition(etcd, { name, stored, ...move }, options);
    return runDefinitionPlan(call, etcd, plan);
  });
