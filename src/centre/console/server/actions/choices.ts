// What a dialog lets the user say about a reviewed change: a reason, a request, and answers about secrets.
import * as v from "valibot";
import type { Choices, Overwrites, Plan, SecretAnswers } from "../../../operations/index.ts";
import { escapeBytes, unescaped } from "../../../values/index.ts";
import { arg, type Parsed } from "../arguments.ts";
import type { PlanOption } from "./preview.ts";

/** The names of the options about secrets contain keys, so an action's shape must be a loose object. */
export const choicesShape = v.object({
  at: arg.optionalNumber,
  isRequest: arg.flag,
  reason: arg.optionalText,
  showsSecrets: arg.flag,
});

export type Arguments = Readonly<Record<string, unknown>>;

/** Followed by a key, these name the options that say what it is. */
const secretOption = "asSecret:";
const settingOption = "asSetting:";
const settingOptionsMax = 20;

/** Returns the answer of two options. Two ticks are no answer. */
function answerOf(args: Arguments, secret: string, setting: string): ReturnType<SecretAnswers> {
  const isSecret = args[secret] === true;
  if (isSecret === (args[setting] === true)) return undefined;
  return isSecret ? "secret" : "plain";
}

/** A key's own tick counts first. One tick answers all other guesses, but not a secret of another environment. */
function answersOf(args: Arguments): SecretAnswers {
  return (_, about) => {
    if (about?.question === undefined) return undefined;
    const key = escapeBytes(about.key);
    if (args[secretOption + key] === true || args[settingOption + key] === true)
      return answerOf(args, secretOption + key, settingOption + key);
    return answerOf(args, "asSecrets", about.question.isGuess ? "asSettings" : settingOption + key);
  };
}

/** Followed by a key, these name the options that settle a conflict of a file with a stored secret. */
const keepOption = "keepSecret:";
const overwriteOption = "overwriteSecret:";

const keysTickedFor = (args: Arguments, option: string): string[] =>
  Object.keys(args)
    .filter((name) => args[name] === true && name.startsWith(option))
    .map((name) => name.slice(option.length));

function overwritesOf(args: Arguments): Overwrites {
  const keysOf = (option: string): string[] =>
    keysTickedFor(args, option).map((key) => Buffer.from(unescaped(key)).toString());
  return { overwrite: keysOf(overwriteOption), exclude: keysOf(keepOption) };
}

function conflictOptions(
  { findings }: Pick<Plan, "findings" | "mayMove">,
  args: Arguments,
): PlanOption[] {
  const asked = findings
    .filter(({ kind }) => kind === "secret-conflict")
    .slice(0, settingOptionsMax)
    .map(({ key }) => escapeBytes(key!));
  const ticked = [keepOption, overwriteOption].flatMap((option) => keysTickedFor(args, option));
  return [...new Set([...ticked, ...asked])].sort().flatMap((key) => [
    { name: keepOption + key, label: `Keep the stored secret for ${key}` },
    { name: overwriteOption + key, label: `Overwrite the stored secret for ${key}` },
  ]);
}

const bothTicked = "Tick only one of these two options.";

/** An option that is ticked stays, although its question is gone. */
function secretOptions(
  { findings, mayMove }: Pick<Plan, "findings" | "mayMove">,
  args: Arguments,
): PlanOption[] {
  const questions = findings.filter(({ kind }) => kind === "looks-secret");
  const ticked = [secretOption, settingOption].flatMap((option) => keysTickedFor(args, option));
  // For a single guess, the two options for all names say the same.
  const hasSeveral =
    new Set([...ticked, ...questions.map(({ key }) => escapeBytes(key!))]).size > 1;
  const asked = questions
    .filter(({ isGuess }) => hasSeveral || isGuess !== true)
    .slice(0, settingOptionsMax)
    .map(({ key }) => escapeBytes(key!));
  const warningOf = (one: string, other: string): string | undefined =>
    args[one] === true && args[other] === true ? bothTicked : undefined;
  const options = [...new Set([...ticked, ...asked])].sort().flatMap((key): PlanOption[] => [
    ...(mayMove && hasSeveral ? [{ name: secretOption + key, label: `${key} is a secret` }] : []),
    {
      name: settingOption + key,
      label: `${key} is not a secret, and developers may read it`,
      warning: warningOf(secretOption + key, settingOption + key),
    },
  ]);
  if (args["asSettings"] === true || questions.some(({ isGuess }) => isGuess))
    options.unshift({
      name: "asSettings",
      label: "What only looks secret is a setting, which developers may read",
      warning: warningOf("asSecrets", "asSettings"),
    });
  if (args["asSecrets"] === true || (mayMove && options.length > 0))
    options.unshift({ name: "asSecrets", label: "Store what may be a secret as a secret" });
  return options;
}

export const choicesOf = (args: Parsed<typeof choicesShape> & Arguments): Choices => ({
  at: args.at,
  isRequest: args.isRequest,
  reason: args.reason,
  answers: answersOf(args),
  overwrites: overwritesOf(args),
});

export const reviewOptionsOf = (
  plan: Pick<Plan, "findings" | "mayMove">,
  args: Arguments,
): PlanOption[] => [...conflictOptions(plan, args), ...secretOptions(plan, args)];
