// Runs the steps of one scenario on the product, observes what they do, and collects the violations.
import type { Caller, Driver, Outcome, Plan } from "./driver.ts";
import { LibraryDriver } from "./library-driver.ts";
import { properties, type PropertyName } from "./properties.ts";
import { asRoot, formatFlags, type Site, type Snapshot } from "./site.ts";
import {
  environmentsOf,
  firstMachineOf,
  hasRole,
  isSecretKey,
  partsOf,
  secretsIn,
  settingOf,
  type State,
  type Subject,
  subjectOf,
} from "./state.ts";
import {
  type Action,
  type CanaryAnswer,
  definitionKey,
  type Event,
  fileNameOf,
  secretsPrefix,
  type Step,
} from "./steps.ts";
import { isModelKey, keysOf, modelKeyOf } from "./stored-keys.ts";
import { differingKeys, givenBy, type Trial, writesOf } from "./trial.ts";

export interface Violation {
  readonly property: PropertyName;
  /** The property, the operation and the cause, as in `planIsKept, apply: a planned change was not made`. */
  readonly signature: string;
  readonly details: unknown;
  /** The steps up to the one that has shown it. */
  readonly steps: readonly Step[];
}

export interface Setup {
  readonly site: Site;
  readonly driver: Driver;
  /** Default: all. */
  readonly properties?: readonly PropertyName[];
  /** Counts the verdicts of each operation, as in `library apply passed`. */
  readonly tally?: Map<string, number>;
}

class Scenario {
  readonly violations: Violation[] = [];
  readonly taken: Step[] = [];
  /** After an unusual definition, the keys are no longer where the properties look for them. */
  isOver = false;
  readonly #setup: Setup;
  readonly state: State;
  /** The values that were given as secrets. */
  readonly #secrets = new Set<string>();
  /** Those that were first given as settings. */
  readonly #disclosed = new Set<string>();
  /** The earlier values of settings that have become secrets, by their names. */
  readonly #moved = new Map<string, string[]>();
  #snapshot: Snapshot;

  constructor(setup: Setup, snapshot: Snapshot, roles: Set<string>) {
    this.#setup = setup;
    this.#snapshot = snapshot;
    const keys = keysOf(snapshot.stored);
    this.state = {
      keys,
      roles,
      requests: [],
      commits: [],
      machines: [],
      canaries: new Map(),
      failed: new Set(),
      applied: new Set(),
      undisturbed: new Map(),
      compactedAt: 0,
    };
    for (const secret of secretsIn([...keys.values()].join())) this.#secrets.add(secret);
  }

  take(step: Step): Promise<void> {
    return "event" in step ? this.#happen(step) : this.#act(step);
  }

  async #happen(step: Event): Promise<void> {
    const { site } = this.#setup;
    const state = this.state;
    switch (step.event) {
      case "put":
        await site.root.put(step.key, step.text);
        break;
      case "delete":
        await site.root.delete(step.key);
        break;
      case "compact":
        state.compactedAt = await site.compact();
        this.#snapshot = await site.snapshot();
        break;
      case "fail canary":
        await this.#answerCanary(step.env, "refuses");
        break;
      case "start machine": {
        const { env, format } = step;
        if (state.machines.some((each) => each.env === env && each.format === format)) return;
        if (!environmentsOf(state.keys).includes(env) || !hasRole(state, "machine", env, "machine"))
          return;
        const words = ["render", "--app=shop", `--env=${env}`, ...formatFlags[format]];
        if ((await site.quorate(asRoot, words)).status !== 0) return;
        await site.startMachine(env, format);
        state.machines.push({ env, format });
      }
    }
    this.#adopt(await this.#snapshotsSince());
  }

  async #answerCanary(env: string, answer: CanaryAnswer | undefined): Promise<void> {
    const { canaries, requests, failed } = this.state;
    const canary = canaries.get(env);
    if (canary === undefined || !requests.includes(canary.request)) return;
    await this.#setup.site.answerCanary(
      firstMachineOf(this.state, env)!,
      canary.request.revision,
      answer,
    );
    if (answer === "refuses") failed.add(canary.writes);
    if (answer === "takes") failed.delete(canary.writes);
  }

  async #plans(action: Action, caller: Caller, subject: Subject) {
    const { site, driver } = this.#setup;
    const compares = this.#setup.properties?.includes("sameVerdict") ?? true;
    const planAs = async (other: Caller, isOther: boolean): Promise<Plan | undefined> =>
      compares && isOther ? driver.plan(other, action.do, subject) : undefined;
    const rootPlan = await planAs(asRoot, caller.user !== "root");
    const passwordPlan = await planAs(
      { ...caller, login: "password" },
      caller.login !== "password",
    );
    const plan = await driver.plan(caller, action.do, subject);
    const libraryPlan =
      plan.through === "library"
        ? undefined
        : await new LibraryDriver(site).plan(caller, action.do, subject);
    const hasPlanWritten =
      differingKeys(this.#snapshot.stored, (await site.snapshot()).stored).length > 0;
    return { plan, hasPlanWritten, rootPlan, passwordPlan, libraryPlan };
  }

  async #act(action: Action): Promise<void> {
    const { site, driver } = this.#setup;
    const state = this.state;
    const subject = subjectOf(state, action.do);
    if (subject === undefined) return;
    const caller: Caller = { user: action.user ?? "root", login: action.login ?? "password" };
    const plans = await this.#plans(action, caller, subject);
    const { plan } = plans;
    this.#classify(action);
    if (action.meanwhile !== undefined) await this.take(action.meanwhile);
    if (this.isOver) return;
    const before = this.#snapshot;
    const runner = { ...caller, losesResponse: action.losesResponse === true };
    let outcome: Outcome | undefined;
    if (action.end === undefined) outcome = await plan.run(runner);
    if (action.end === "request") outcome = await plan.request(runner);
    const snapshots = await this.#snapshotsSince();
    const after = snapshots.at(-1) ?? before;
    const revisions = snapshots
      .filter(({ stored }, at) =>
        differingKeys((snapshots[at - 1] ?? before).stored, stored).some(isModelKey),
      )
      .map(({ revision }) => revision);
    const secrets = [...this.#secrets].filter((secret) => !this.#disclosed.has(secret));
    const moved = [...this.#moved.values()].flat();
    const trial = {
      site,
      driver,
      action,
      caller,
      subject,
      ...plans,
      state,
      outcome,
      before,
      after,
      revisions,
      secrets,
      moved,
    };
    await this.#check(trial);
    this.#adopt(snapshots);
    this.#adopt(await this.#snapshotsSince());
    await this.#observe(trial);
    this.isOver ||= action.do.kind === "misdefine" && revisions.length > 0;
  }

  async #check(trial: Trial): Promise<void> {
    const { tally, properties: names = Object.keys(properties) as PropertyName[] } = this.#setup;
    const { action, outcome, plan } = trial;
    const counted = `${plan.through} ${action.do.kind} ${(outcome ?? plan).verdict}`;
    tally?.set(counted, (tally.get(counted) ?? 0) + 1);
    const login = action.login === undefined ? "" : ` with a ${action.login}`;
    for (const property of names) {
      for await (const [cause, details] of properties[property](trial)) {
        const signature = `${property}, ${action.do.kind}${login}: ${cause}`;
        this.violations.push({ property, signature, details, steps: [...this.taken] });
      }
    }
  }

  /** A value is given as a secret if the step says so, or if its environment stores a secret of that name. */
  #classify({ do: operation }: Action): void {
    const { prefix, settings } = givenBy(operation);
    const { env } = partsOf(prefix);
    const secret = ("secret" in operation && operation.secret) || [];
    for (const [name, value] of Object.entries(settings)) {
      const isStored = env !== undefined && this.state.keys.has(secretsPrefix(env) + name);
      const isSecret = isSecretKey(prefix) || secret.includes(name) || isStored;
      for (const each of secretsIn(value)) (isSecret ? this.#secrets : this.#disclosed).add(each);
    }
    // The user may take a name off its list, and a definition takes the lists of its environments with it.
    for (const name of ("notSecret" in operation && operation.notSecret) || [])
      this.#moved.delete(name);
    if (["define", "misdefine"].includes(operation.kind)) this.#moved.clear();
  }

  /** The keys after each revision that the model has not seen yet. */
  async #snapshotsSince(): Promise<Snapshot[]> {
    const { site } = this.#setup;
    const last = await site.snapshot();
    const snapshots: Snapshot[] = [];
    for (let revision = this.#snapshot.revision + 1; revision < last.revision; revision++) {
      snapshots.push(await site.snapshot(revision));
    }
    return [...snapshots, last];
  }

  #adopt(snapshots: readonly Snapshot[]): void {
    const state = this.state;
    for (const snapshot of snapshots) {
      const changed = differingKeys(this.#snapshot.stored, snapshot.stored).filter(isModelKey);
      const keys = [...new Set(changed.map(modelKeyOf))];
      const { revision, stored } = snapshot;
      if (keys.length > 0) this.#noteCommit({ revision, keys, before: state.keys }, keysOf(stored));
      state.keys = keysOf(stored);
      state.requests = state.requests.filter(({ id }) => stored.has(`_quorate/requests/${id}`));
      this.#snapshot = snapshot;
    }
  }

  #noteCommit(commit: State["commits"][number], now: State["keys"]): void {
    const { commits, failed, canaries, undisturbed } = this.state;
    commits.push(commit);
    failed.clear();
    canaries.clear();
    undisturbed.clear();
    if (commit.keys.includes(definitionKey)) this.#moved.clear();
    for (const key of commit.keys) {
      const { env, name } = partsOf(key);
      const hasMoved =
        env !== undefined &&
        !isSecretKey(key) &&
        !now.has(key) &&
        now.has(secretsPrefix(env) + name);
      const values = hasMoved ? secretsIn(commit.before.get(key) ?? "") : [];
      this.#moved.set(name, [...(this.#moved.get(name) ?? []), ...values]);
    }
  }

  async #observe({ action, subject, plan, outcome, before, after }: Trial): Promise<void> {
    const state = this.state;
    const operation = action.do;
    const hasPassed = outcome?.verdict === "passed";
    for (const [key, revision] of after.revisions) {
      const [, id, env] = /^_quorate\/requests\/(shop\/([^/]+)\/.*)/.exec(key) ?? [];
      if (id !== undefined && !before.stored.has(key))
        state.requests.push({ id, revision, env: env!, made: operation });
    }
    if (operation.kind === "apply") {
      for (const [name, value] of Object.entries(operation.file))
        state.applied.add(`${operation.env} ${settingOf(name)}=${value}`);
      const isEqual =
        hasPassed && action.end === undefined && operation.prune && !operation.exclude;
      state.undisturbed.clear();
      if (isEqual) state.undisturbed.set(operation.env, fileNameOf(operation));
    }
    if (operation.kind === "approve") state.undisturbed.clear();
    if (operation.kind === "stop canary" && hasPassed) state.canaries.delete(subject.request!.env);
    if (operation.kind === "canary" && hasPassed) {
      const request = subject.request!;
      state.canaries.set(request.env, { request, writes: writesOf(plan) });
      await this.#answerCanary(request.env, operation.answer);
    }
    if (["define", "misdefine", "undo", "grant", "revoke"].includes(operation.kind)) {
      const environments = environmentsOf(state.keys);
      const roles = [...(await this.#setup.site.roles())];
      state.roles = new Set(roles.filter((role) => environments.includes(role.split(" ")[1]!)));
    }
  }
}

/** A function may choose each step by the state at that time. */
export async function runScenario(
  setup: Setup,
  steps: readonly Step[] | ((state: State) => Iterable<Step>),
): Promise<Violation[]> {
  const { site } = setup;
  await site.reset();
  const scenario = new Scenario(setup, await site.snapshot(), await site.roles());
  for (const step of typeof steps === "function" ? steps(scenario.state) : steps) {
    if (scenario.isOver) break;
    scenario.taken.push(step);
    await scenario.take(step);
  }
  return scenario.violations;
}
