// Reaches the product through its library of operations, as the commands and the console do.
import { randomUUID } from "node:crypto";
import { OperationError } from "../../../src/base/index.ts";
import * as operations from "../../../src/centre/operations/index.ts";
import { EtcdError } from "../../../src/client/index.ts";
import { currentUser } from "../../../src/connection/index.ts";
import { nodeClock } from "../../../src/io/host/node/index.ts";
import type { Caller, Driver, History, Outcome, Plan, PlannedChange, Verdict } from "./driver.ts";
import { findingOf, needsRoleUpdate } from "./driver.ts";
import { planApply, planOperation, type ProductPlan } from "./library-plans.ts";
import { asRoot, type Site } from "./site.ts";
import type { Subject } from "./state.ts";
import type { Apply, Operation } from "./steps.ts";

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

/** Everything that a front end could show of a result. */
function outputOf(result: unknown): string {
  return JSON.stringify(result, function (this: Record<string, unknown>, name, value: unknown) {
    // `value` is what `toJSON` has made of a buffer.
    const given = this[name];
    if (given instanceof Uint8Array) return textOf(given);
    if (given instanceof Error) return given.message;
    if (typeof given === "bigint") return String(given);
    if (typeof given !== "object" || given === null || !("difference" in given)) return value;
    const shown = given as operations.ShownVersions;
    return [shown.before, shown.after, shown.difference("whole")];
  });
}

function changeOf({ key, kind, values }: operations.ShownChange): PlannedChange {
  if (kind === "deleted") return { type: "delete", key: textOf(key) };
  if (values.hidden !== "none") return { type: "hidden", key: textOf(key) };
  return { type: "put", key: textOf(key), text: textOf(values.after!) };
}

/** A plan that its user may not write passes, because anybody may check a change. */
function outcomeOfPlan(plan: ProductPlan): Outcome {
  const { findings, refusal } = plan;
  const reason = refusal?.kind === "unwritable" ? undefined : refusal?.reason;
  const isRefused = reason !== undefined || findings.some(({ blocks }) => blocks);
  const notes = "notes" in plan ? plan.notes.map(({ text }) => findingOf(text, false)) : [];
  if ("mayHideKeys" in plan && plan.mayHideKeys === true) notes.push(findingOf("unchecked", false));
  return {
    verdict: isRefused ? "refused" : "passed",
    findings: [...findings.map(({ kind, blocks }) => findingOf(kind, blocks)), ...notes],
    output: `${outputOf([plan, plan.writes()])}\n${reason === undefined ? "" : `Error: ${reason}`}`,
  };
}

/** Any other error is a bug, and ends the test. */
function outcomeOfError(error: unknown): Outcome {
  if (!(error instanceof OperationError || error instanceof EtcdError)) throw error;
  let verdict: Verdict = error instanceof operations.RefusedWrite ? "refused" : "failed";
  if (error instanceof operations.UnknownRoles) verdict = "unknown";
  return { verdict, findings: [], output: `Error: ${error.message}` };
}

async function runPlan(
  plan: ProductPlan,
  shown: operations.Confirmation["shown"],
): Promise<Outcome> {
  const result = await plan.run({ shown });
  const [failure] = "failures" in result ? result.failures : [];
  return {
    verdict: failure === undefined ? "passed" : "failed",
    findings: [],
    output: `${outputOf([plan, result])}\n${failure === undefined ? "" : `Error: ${failure}`}`,
  };
}

export class LibraryDriver implements Driver {
  protected readonly site: Site;

  constructor(site: Site) {
    this.site = site;
  }

  async plan(caller: Caller, operation: Operation, subject: Subject): Promise<Plan> {
    const { site } = this;
    let first: ProductPlan | undefined;
    const outcome = await this.#attempt(caller, async (centre) => {
      first = await planOperation({ site, centre, choices: {} }, operation, subject);
      return outcomeOfPlan(first);
    });
    // These two take no revision, so a later run decides again.
    const isBinding = operation.kind !== "apply" && operation.kind !== "set";
    const changes = first?.changes.map(changeOf) ?? [];
    const run = async (runner: Caller, isRequest: boolean): Promise<Outcome> => {
      if (isBinding && first === undefined) return outcome;
      const shown = isBinding ? first!.fingerprints() : undefined;
      const at = isBinding ? first!.revision : undefined;
      const choices = { at, isRequest, reason: isRequest ? "a test" : undefined };
      const result = await this.#attempt(runner, async (centre) =>
        runPlan(
          await planOperation({ site, centre, choices }, operation, subject),
          // A request has a review of its own, which its user would see first.
          isRequest ? { writes: shown?.writes } : shown,
        ),
      );
      if (needsRoleUpdate(runner, operation, changes)) await this.updateRoles();
      return result;
    };
    return {
      ...outcome,
      through: "library",
      changes,
      isBinding,
      run: (runner) => run(runner, false),
      request: (runner) => run(runner, true),
    };
  }

  check(caller: Caller, operation: Apply): Promise<Outcome> {
    return this.#attempt(caller, async (centre) => {
      const plan = await planApply({ site: this.site, centre, choices: {} }, operation, true);
      return { ...outcomeOfPlan(plan), verdict: plan.drift.mayDiffer ? "refused" : "passed" };
    });
  }

  async history(caller: Caller, env: string): Promise<History> {
    const listed = new Map<number, string[]>();
    const outcome = await this.#attempt(caller, async (centre) => {
      const filter = { target: { prefix: "" }, within: { app: "shop", env } };
      const selection = await operations.selectChanges(centre, filter);
      let output = "";
      let until: number | undefined;
      do {
        const pages = operations.recentChanges(centre, selection, until);
        for await (const { items, next, compactedAt } of pages) {
          for (const { revision, events } of items)
            listed.set(
              revision,
              events.map(({ key }) => textOf(key)),
            );
          output += outputOf(items);
          until = compactedAt === undefined ? next : undefined;
        }
      } while (until !== undefined);
      return { verdict: "passed", findings: [], output };
    });
    return { ...outcome, listed };
  }

  protected async updateRoles(): Promise<void> {
    await this.#attempt(asRoot, async (centre) =>
      runPlan(await operations.updateRoles(centre, undefined), undefined),
    );
  }

  async #attempt(
    caller: Caller,
    work: (centre: operations.Centre) => Promise<Outcome>,
  ): Promise<Outcome> {
    await using ends = new AsyncDisposableStack();
    const access = await this.site.accessOf(caller, ends);
    const etcd = this.site.connect(caller, access, ends);
    const centre = operations.openCentre({
      etcd,
      clock: nodeClock,
      newUuid: randomUUID,
      async identify() {
        const user = await currentUser(etcd, access);
        return { user, permissions: await operations.readPermissions(etcd, user) };
      },
      showsSecrets: false,
    });
    return await work(centre).catch(outcomeOfError);
  }
}
