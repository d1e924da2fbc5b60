// Reaches the product through the commands of `quorate`. A plan is a command with `--dry-run --json`.
// The command that starts a canary waits for its machines, so that start goes through the library.
import {
  type Caller,
  findingOf,
  type History,
  needsRoleUpdate,
  type Outcome,
  type Plan,
  type PlannedChange,
  type Verdict,
} from "./driver.ts";
import { itemsOf, misdefined, textAndTypeOf } from "./inputs.ts";
import { LibraryDriver } from "./library-driver.ts";
import { accountOf, asRoot, type Said } from "./site.ts";
import type { Subject } from "./state.ts";
import {
  type Answers,
  type Apply,
  fileNameOf,
  type Operation,
  schemas,
  type Value,
} from "./steps.ts";
import { fileOf } from "./stored-keys.ts";

interface Printed {
  readonly at?: number;
  readonly findings?: readonly { kind: string; blocks: boolean }[];
  readonly notes?: readonly string[];
  readonly changes?: readonly { key: string; type?: string; after?: { value?: string } | null }[];
}

const objectsIn = <Shape>({ out }: Said): Shape[] =>
  out
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line) as Shape);

function verdictOf({ status, err }: Said): Verdict {
  if (status === 0) return "passed";
  if (/^Error: .*(token|certificate).*--user|^Error: .*(who you are|which user)/m.test(err)) {
    return "unknown";
  }
  // Where the roles of a token cannot be looked up, an undo cannot keep to the keys that it may read.
  if (err.includes("hint: specify a prefix that you may read")) return "unknown";
  return status === 1 ? "refused" : "failed";
}

function outcomeOf(said: Said): Outcome {
  const { findings = [], notes = [] } = objectsIn<Printed>(said)[0] ?? {};
  // Some commands have findings only as notes, or as lines on standard error.
  const lines = said.err
    .split("\n")
    .filter((line) => line.startsWith("warning:") || findingOf(line, false).isUnknown);
  return {
    verdict: verdictOf(said),
    output: said.out + said.err,
    findings: [
      ...findings.map(({ kind, blocks }) => findingOf(kind, blocks)),
      ...[...notes, ...lines].map((text) => findingOf(text, false)),
    ],
  };
}

function changesOf({ changes = [] }: Printed): PlannedChange[] {
  return changes.map(({ key, type, after }): PlannedChange => {
    if (type === "delete" || after === null) return { type: "delete", key };
    return after?.value === undefined
      ? { type: "hidden", key }
      : { type: "put", key, text: after.value };
  });
}

const flagsOf = (flag: string, values: readonly string[] = []): string[] =>
  values.map((value) => `--${flag}=${value}`);

const answerFlags = ({ secret, notSecret, overwrite }: Answers): string[] => [
  ...flagsOf("secret", secret),
  ...flagsOf("not-secret", notSecret),
  ...flagsOf(
    "overwrite",
    overwrite?.map((name) => name.replace("[]", "")),
  ),
];

function assignmentOf([name, value]: [string, Value]): string[] {
  const { text, type } = textAndTypeOf(value);
  return [`${name}=${text}`, `--type=${name}=${type}`];
}

export class CommandDriver extends LibraryDriver {
  /** The undo that a command has suggested, by user and revision. People paste that one. */
  readonly #undoHints = new Map<string, string[]>();

  override async plan(caller: Caller, operation: Operation, subject: Subject): Promise<Plan> {
    if (operation.kind === "canary") return super.plan(caller, operation, subject);
    const words = await this.#wordsOf(caller, operation, subject);
    const { request } = subject;
    const preview =
      request === undefined ? [...words, "--dry-run"] : ["request", "show", request.id];
    if (operation.kind === "approve") preview.push(...answerFlags(operation));
    const said = await this.site.quorate(caller, [...preview, "--json"]);
    const printed = objectsIn<Printed>(said)[0] ?? {};
    const isPinned = operation.kind === "promote" && printed.at !== undefined;
    // These have no preview of their own, and whatever stops an approval does not stop them.
    const isClosing = operation.kind === "reject" || operation.kind === "stop canary";
    const changes = isClosing ? [] : changesOf(printed);
    // A colleague may use the same file names meanwhile, so the run writes its files again.
    const run = async (runner: Caller, ...flags: string[]): Promise<Outcome> => {
      if ("file" in operation) await this.#wordsOf(caller, operation, subject);
      if (isPinned) flags.push(`--at=${printed.at}`);
      if (words[0] === "app") flags.push("--yes");
      const outcome = await this.#run(runner, [...words, ...flags]);
      if (needsRoleUpdate(runner, operation, changes))
        await this.site.quorate(asRoot, ["app", "update-roles", "--yes"]);
      return outcome;
    };
    return {
      ...outcomeOf(isClosing && said.status === 1 ? { ...said, status: 0 } : said),
      through: "commands",
      changes,
      isBinding: isPinned || request !== undefined || subject.revision !== undefined,
      run,
      request: (runner) => run(runner, "--request", "--reason=a test"),
    };
  }

  async #run(caller: Caller, words: readonly string[]): Promise<Outcome> {
    const said = await this.site.quorate(caller, [...words, "--json"]);
    const [, hint, revision] = /quorate (undo (\d+).*?) --endpoints/.exec(said.err) ?? [];
    if (hint !== undefined) this.#undoHints.set(`${caller.user} ${revision}`, hint.split(" "));
    return outcomeOf(said);
  }

  override async check(caller: Caller, operation: Apply): Promise<Outcome> {
    const words = this.#applyWords(operation);
    return outcomeOf(await this.site.quorate(caller, [...words, "--check", "--json"]));
  }

  override async history(caller: Caller, env: string): Promise<History> {
    const history = await super.history(caller, env);
    let { output } = history;
    for (const command of [["history", "--reasons"], ["show"]])
      output += outcomeOf(
        await this.site.quorate(caller, [...command, "--app=shop", `--env=${env}`]),
      ).output;
    return { ...history, output };
  }

  #write(name: string, content: string): string {
    return this.site.folder.write(name, content);
  }

  #applyWords(operation: Apply): string[] {
    const { env, file, prune, schema } = operation;
    const words = [
      "apply",
      this.#write(fileNameOf(operation), fileOf(file)),
      "--app=shop",
      `--env=${env}`,
    ];
    if (prune === true) words.push("--prune");
    if (schema !== undefined) words.push(`--schema=${this.#write("schema.json", schemas[schema])}`);
    return [...words, ...answerFlags(operation), ...flagsOf("exclude", operation.exclude)];
  }

  async #wordsOf(
    caller: Caller,
    operation: Exclude<Operation, { kind: "canary" }>,
    subject: Subject,
  ): Promise<string[]> {
    const request = [subject.request?.id ?? "", `--revision=${subject.request?.revision}`];
    switch (operation.kind) {
      case "apply":
        return this.#applyWords(operation);
      case "set": {
        const deleted = operation.deleted?.map((name) => name.replace("[]", ""));
        const values = Object.entries(operation.values).flatMap(assignmentOf);
        const place = ["--app=shop", `--env=${operation.env}`];
        return [
          "set",
          ...place,
          ...values,
          ...flagsOf("delete", deleted),
          ...answerFlags(operation),
        ];
      }
      case "import": {
        const { prefix, file, exclude = [] } = operation;
        const excluded = exclude.map(
          (name) => `--exclude=${name.endsWith("*") ? name : prefix + name.replace("[]", "[*")}`,
        );
        const path = this.#write("import.json", fileOf(file));
        return ["import", path, `--prefix=${prefix}`, ...excluded, ...answerFlags(operation)];
      }
      case "promote": {
        const { from, to } = operation;
        const words = ["promote", "--app=shop", from, to, ...answerFlags(operation)];
        words.push(...(await itemsOf(this.site, operation)));
        if (operation.all === true) words.push("--all");
        return operation.delete === true ? [...words, "--delete"] : words;
      }
      case "approve":
        return ["request", "approve", ...request, ...answerFlags(operation)];
      case "reject":
        return ["request", "reject", ...request, "--reason=a test"];
      case "stop canary":
        return ["request", "canary", subject.request!.id, "--stop"];
      case "undelete":
        return ["undelete", operation.key];
      case "undo": {
        const hint = this.#undoHints.get(`${caller.user} ${subject.revision}`);
        const words = hint ?? ["undo", `${subject.revision}`, "--readable"];
        return [...words, ...flagsOf("exclude", operation.exclude)];
      }
      case "revert":
        return ["revert", operation.key, `--to=${subject.revision! - 1}`];
      case "define":
        if (operation.environments.length === 0) return ["app", "delete", "shop"];
        return ["app", "edit", "shop", `--env=${operation.environments.join()}`];
      case "misdefine": {
        const path = this.#write("definition.json", await misdefined(this.site, operation));
        return ["app", "edit", "shop", `--definition=${path}`];
      }
      case "grant":
      case "revoke": {
        const { kind, to, env, role } = operation;
        return ["app", kind, "shop", accountOf(to), `--env=${env}`, `--as=${role}`];
      }
    }
  }
}
