// Reaches the product through the console's routes, as its page does: a preview, and then a run of that preview.
// What the page has no dialog for goes through the library.
import {
  type ActionName,
  type PlanPreview,
  startConsole,
} from "../../../src/centre/console/server/index.ts";
import { nodeClock } from "../../../src/io/host/node/index.ts";
import { allOf, answers } from "../console/test-console.ts";
import {
  type Caller,
  findingOf,
  needsRoleUpdate,
  type Outcome,
  type Plan,
  type PlannedChange,
} from "./driver.ts";
import { itemsOf, textAndTypeOf } from "./inputs.ts";
import { LibraryDriver } from "./library-driver.ts";
import { accountOf } from "./site.ts";
import { looksSecret, type Subject } from "./state.ts";
import { type Operation, ownPrefix, type SetValues } from "./steps.ts";
import { fileOf } from "./stored-keys.ts";

interface Dialog {
  readonly action: ActionName;
  readonly args: object;
}

interface Answered<Answer> extends Outcome {
  /** The last one. Undefined if the call has failed. */
  readonly answer?: Answer | undefined;
}

/** The page answers questions with ticks, which cannot name a setting that nobody asks about. */
function ticksOf(operation: Operation): object | undefined {
  if (["notSecret", "overwrite", "exclude"].some((field) => field in operation)) return undefined;
  if (!("secret" in operation)) return {};
  return operation.secret!.every(looksSecret) ? { asSecrets: true } : undefined;
}

function outcomeOfPreview({ answer, ...outcome }: Answered<PlanPreview>): Outcome {
  if (answer === undefined) return outcome;
  const findings = [
    ...(answer.effects?.findings ?? []).map(({ kind, blocks }) => findingOf(kind, blocks)),
    ...answer.warnings.map((text) => findingOf(text, false)),
  ];
  const isUnwritable = answer.refusal?.text.startsWith("Your roles do not let you write") === true;
  const isRefused = findings.some(({ blocks }) => blocks) || (answer.isRefused && !isUnwritable);
  return { ...outcome, findings, verdict: isRefused ? "refused" : "passed" };
}

export class ConsoleDriver extends LibraryDriver {
  override async plan(caller: Caller, operation: Operation, subject: Subject): Promise<Plan> {
    const ticks = ticksOf(operation);
    const dialog = ticks && (await this.#dialogOf(caller, operation, subject));
    if (dialog === undefined) return super.plan(caller, operation, subject);
    const { action } = dialog;
    const args = { ...dialog.args, ...ticks };
    const previewed = await this.#call<PlanPreview>(caller, "preview", { action, args });
    const preview = previewed.answer;
    // The page's comparison shows a deletion as one, so it needs no flag for that.
    if (operation.kind === "promote" && operation.delete !== true && preview?.deletedCount)
      return super.plan(caller, operation, subject);
    const changes = (preview?.edits ?? []).map(({ key, kind }): PlannedChange => ({
      type: kind === "deleted" ? "delete" : "hidden",
      key,
    }));
    const run = async (runner: Caller, request?: object): Promise<Outcome> => {
      if (preview === undefined) return previewed;
      const { answer, ...outcome } = await this.#call<{ report?: object }>(runner, "run", {
        action,
        args: { ...args, ...request, at: preview.at },
        fingerprint: preview.fingerprint,
        // A request has a review of its own, which its user would see first.
        effects: request === undefined ? preview.effects?.fingerprint : undefined,
      });
      if (needsRoleUpdate(runner, operation, changes)) await this.updateRoles();
      return answer?.report === undefined ? outcome : { ...outcome, verdict: "failed" };
    };
    return {
      ...outcomeOfPreview(previewed),
      through: "console",
      changes,
      isBinding: true,
      run: (runner) => run(runner),
      request: (runner) => run(runner, { isRequest: true, reason: "a test" }),
    };
  }

  /** Starts a console that has the caller's credentials. A preview and its run share nothing else. */
  async #call<Answer>(caller: Caller, name: string, args: object): Promise<Answered<Answer>> {
    await using ends = new AsyncDisposableStack();
    const bugs: Error[] = [];
    const running = await startConsole(
      await this.site.accessOf(caller, ends),
      nodeClock,
      { host: "127.0.0.1", port: 0 },
      { onBug: (error) => void bugs.push(error) },
    );
    ends.defer(() => running.close());
    try {
      const all = await allOf(answers<Answer>(running.url, name, args));
      return { verdict: "passed", findings: [], output: JSON.stringify(all), answer: all.at(-1) };
    } catch (error) {
      if (bugs.length > 0) throw bugs[0]!;
      const { message } = error as Error;
      const output = `Error: ${message}`;
      if (message.includes("cannot keep to the keys that you may read"))
        return { verdict: "unknown", findings: [], output };
      const verdict = message.startsWith("Nothing was written") ? "refused" : "failed";
      return { verdict, findings: [], output };
    }
  }

  /** The table edits keys, so it leaves out what `set` finds by name: secrets, spellings and deletions. */
  async #rowsOf({ env, values, deleted }: SetValues): Promise<Dialog | undefined> {
    if (deleted !== undefined || Object.keys(values).some((name) => /[./]|licence/.test(name)))
      return undefined;
    const { revisions } = await this.site.snapshot();
    const edits = Object.entries(values).map(([name, value]) => {
      const key = ownPrefix(env) + name;
      const modRevision = revisions.get(key) ?? 0;
      return { key, modRevision, encoding: "text", ...textAndTypeOf(value) };
    });
    return {
      action: "saveRows",
      args: { edits, types: edits.map(({ key, type }) => [key, type]) },
    };
  }

  async #decisionOf(caller: Caller, action: ActionName, id: string): Promise<Dialog> {
    type Shown = { open?: { digest: string } } | null;
    const args = { id, showsSecrets: true };
    const { answer } = await this.#call<Shown>(caller, "changeRequest", args);
    return { action, args: { ...args, digest: answer?.open?.digest ?? "", reason: "a test" } };
  }

  async #dialogOf(
    caller: Caller,
    operation: Operation,
    { request, revision }: Subject,
  ): Promise<Dialog | undefined> {
    switch (operation.kind) {
      case "set":
        return this.#rowsOf(operation);
      case "import": {
        const base64 = Buffer.from(fileOf(operation.file)).toString("base64");
        const file = { name: "import.json", base64 };
        return { action: "importFile", args: { file, prefix: operation.prefix, format: "" } };
      }
      case "promote": {
        if (operation.all === true) return undefined;
        const route = { application: "shop", source: operation.from, target: operation.to };
        const names = await itemsOf(this.site, operation);
        return { action: "promoteKeys", args: { ...route, names } };
      }
      case "approve":
      case "reject":
        return this.#decisionOf(caller, `${operation.kind}Request`, request!.id);
      case "undo":
        return { action: "undo", args: { selection: { prefix: "" }, revision } };
      case "revert":
        return { action: "revert", args: { selection: { key: operation.key }, to: revision! - 1 } };
      case "undelete":
        return { action: "undelete", args: { selection: { key: operation.key }, revision } };
      case "grant":
      case "revoke": {
        const { kind: verb, to, role, env } = operation;
        const args = { name: "shop", verb, user: accountOf(to), kind: role, place: env };
        return { action: "changeMembership", args };
      }
      case "apply":
      case "canary":
      case "stop canary":
      case "define":
      case "misdefine":
        return undefined;
    }
  }
}
