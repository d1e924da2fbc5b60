// quorate set.
import { escapeForTerminal } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { readSecret } from "../../../terminal/connection/index.ts";
import { withErrorsApart } from "../../command-support/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { valueTypes } from "../../../settings/index.ts";
import { readEnvironment, setSettings } from "../../operations/index.ts";
import { escapeBytes } from "../../values/index.ts";
import { choicesOf, findingsJson } from "../keys/review.ts";
import { checkReasonFlags } from "../keys/submit.ts";
import { changeJson, changeLine, outcomeJson, outcomeText, submitPlan } from "../present-plan.ts";
import { checkDelivery, checkWaitFlags, waitForDelivery } from "./wait.ts";
import { type CentreCall, withCentreCall } from "../centre.ts";

const usage = (message: string): ExitError => new ExitError(128, message);

function split(word: string): [name: string, text: string] {
  const at = word.indexOf("=");
  return [word.slice(0, at), word.slice(at + 1)];
}

const hasValue = (word: string): boolean => word.includes("=");

/** No message quotes an argument, which may be a secret. */
function checkCommandLine(call: Call): void {
  const { arguments: words, flags } = call;
  if (flags.string("app") === "" || flags.string("env") === "")
    throw usage("set requires --app and --env");
  if (words.length + flags.strings("delete").length === 0)
    throw usage("give NAME=VALUE, a secret's NAME, or --delete NAME");
  if (words.some((word) => word === "" || word.startsWith("=")))
    throw usage("a name must not be empty");
  if (words.filter((word) => !hasValue(word)).length > 1)
    throw usage("write NAME=VALUE. Only one name can get its value from standard input");
  checkWaitFlags(call, ["dry-run", "request"]);
  checkReasonFlags(call);
}

const typesOf = ({ flags }: Call) =>
  flags.strings("type").map((word) => {
    const [name, text] = split(word);
    const type = valueTypes.find((each) => each === text);
    if (type !== undefined && hasValue(word)) return { name, type };
    throw usage(`--type must be NAME=TYPE, where TYPE is one of ${valueTypes.join(", ")}`);
  });

async function askedValueOf(call: Call, name: string): Promise<Uint8Array> {
  const value = await readSecret(call, `Value of ${escapeForTerminal(name)}: `);
  if (value.length > 0) return value;
  throw usage("standard input is empty. To store an empty value, write NAME=");
}

async function runSet(call: CentreCall): Promise<void> {
  const { centre, flags } = call;
  const environment = { app: flags.string("app"), env: flags.string("env") };
  const { secret = [], notSecret = [], ...choices } = choicesOf(call);
  const types = typesOf(call);
  const values = call.arguments.filter(hasValue).map((word) => {
    const [name, text] = split(word);
    return { name, value: Buffer.from(text) as Uint8Array };
  });
  const asked = call.arguments.filter((word) => !hasValue(word));
  // A mistaken environment is reported before anybody types a secret.
  await readEnvironment(centre, environment);
  for (const name of asked) values.push({ name, value: await askedValueOf(call, name) });
  const plan = await setSettings(centre, {
    ...choices,
    secret: [...secret, ...asked.filter((name) => !notSecret.includes(name))],
    notSecret,
    environment,
    values,
    types,
    deleted: flags.strings("delete"),
  });
  for (const { key, text } of plan.warnings) call.err(`warning: ${escapeBytes(key)}: ${text}\n`);
  for (const { text } of await plan.typeWarnings()) call.err(`warning: ${text}\n`);
  const outcome = await submitPlan(call, plan, "set");
  if (!isJson(call)) call.out(plan.changes.map((change) => changeLine(call, change)).join(""));
  call.err(outcomeText(call, outcome, { ...plan, verb: values.length === 0 ? "changed" : "set" }));
  const change = outcome.kind === "written" ? plan.deliveredAt(outcome.revision) : undefined;
  const delivery = await waitForDelivery(call, { kind: "current", environment, change });
  if (isJson(call)) {
    const changes = plan.changes.map(changeJson);
    const findings = findingsJson(plan.findings);
    call.out(jsonLine({ ...outcomeJson(outcome), delivery, changes, findings }));
  }
  checkDelivery(call, delivery);
}

export function setCommand(call: Call): Promise<number | void> {
  checkCommandLine(call);
  return withErrorsApart(() => withCentreCall(call, runSet));
}
