// Runs the steps of one scenario on the product and on the model, and collects the violations.
import { canaryOf, followCanaries } from "./canaries.ts";
import type { Caller, Driver, Outcome, Plan } from "./driver.ts";
import { LibraryDriver } from "./library-driver.ts";
import { type Expectation, expectationOf, expectationOfStale } from "./model.ts";
import { differingKeys, properties, type PropertyName, type Trial } from "./properties.ts";
import { merged } from "./record.ts";
import { asRoot, type Site, type Snapshot } from "./site.ts";
import {
  environmentsOf,
  firstMachineOf,
  hasRole,
  isSecretKey,
  obstacleTo,
  secretsIn,
  type State,
} from "./state.ts";
import { type Action, type Event, recordKey, type Step } from "./steps.ts";
import { isModelKey, keysOf, modelKeyOf } from "./stored-keys.ts";

export interface Violation {
  readonly property: PropertyName;
  /** The property, the operation and the cause, as in `verdict, apply: passed although a misfit`. */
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
  /** After a wrong definition, the model no longer describes the application. */
  isOver = false;
  readonly #setup: Setup;
  readonly state: State;
  readonly #secrets = new Set<string>();
  /** The values that somebody has given or stored as ordinary settings. */
  readonly #disclosed = new Set<string>();
  #snapshot: Snapshot;

  constructor(setup: Setup, snapshot: Snapshot, roles: Set<string>) {
    this.#setup = setup;
    this.#snapshot = snapshot;
    const keys = keysOf(snapshot.stored);
    this.state = {
      keys,
      roles,
      requests: [],
      memories: new Map(),
      commits: [],
      machines: [],
      canaries: new Map(),
      verdicts: new Map(),
      compactedAt: 0,
    };
    this.#classify(keys);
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
      case "fail canary": {
        const request = state.canaries.get(step.env)?.request;
        const canary = request && canaryOf(state, request);
        if (canary === undefined) return;
        canary.answer = "refuses";
        await this.#report(step.env);
        break;
      }
      case "start machine": {
        const { env, format } = step;
        if (state.machines.some((each) => each.env === env && each.format === format)) return;
        if (!environmentsOf(state.keys).includes(env) || !hasRole(state, "machine", env, "machine"))
          return;
        if (obstacleTo(state.keys, env, format) !== undefined) return;
        await site.startMachine(env, format);
        state.machines.push({ env, format });
      }
    }
    this.#adopt(await this.#snapshotsSince());
  }

  async #report(env: string): Promise<void> {
    const { request, answer } = this.state.canaries.get(env)!;
    await this.#setup.site.answerCanary(firstMachineOf(this.state, env)!, request.revision, answer);
  }

  async #act(action: Action): Promise<void> {
    const { site, driver } = this.#setup;
    const state = this.state;
    const planned = expectationOf(state, action);
    if (planned === undefined) return;
    const caller: Caller = { user: action.user ?? "root", login: action.login ?? "password" };
    const compares = this.#setup.properties?.includes("sameVerdict") ?? true;
    const planAs = async (other: Caller, isOther: boolean): Promise<Plan | undefined> =>
      compares && isOther ? driver.plan(other, action.do, planned) : undefined;
    const rootPlan = await planAs(asRoot, caller.user !== "root");
    const passwordPlan = await planAs(
      { ...caller, login: "password" },
      caller.login !== "password",
    );
    const plan = await driver.plan(caller, action.do, planned);
    const libraryPlan =
      plan.through === "library"
        ? undefined
        : await new LibraryDriver(site).plan(caller, action.do, planned);
    const hasPlanWritten =
      differingKeys(this.#snapshot.stored, (await site.snapshot()).stored).length > 0;
    this.#classify(planned.writes, action);

    const expected = await this.#interfere(action, plan, planned);
    if (expected === undefined) return;
    this.#classify(expected.writes, action);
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
    const plans = { plan, planned, hasPlanWritten, rootPlan, passwordPlan, libraryPlan };
    const run = { state, expected, outcome, before, after, revisions, secrets };
    await this.#check({ site, driver, action, caller, ...plans, ...run });

    if (outcome?.verdict === "passed" || (outcome !== undefined && action.losesResponse === true)) {
      followCanaries(state, action, expected);
      if (action.do.kind === "canary") await this.#report(expected.request!.env);
    }
    this.#adopt(snapshots);
    this.#adopt(await this.#snapshotsSince());
    this.#noteRequest(run);
    this.#remember(action, run);
    if (["define", "misdefine", "undo", "grant", "revoke"].includes(action.do.kind))
      await this.#adoptRoles();
    this.isOver ||= action.do.kind === "misdefine" && revisions.length > 0;
  }

  /** Lets something happen between a plan and its run, and returns what to expect of the run then. */
  async #interfere(
    action: Action,
    plan: Plan,
    planned: Expectation,
  ): Promise<Expectation | undefined> {
    if (action.meanwhile === undefined) return planned;
    const { keys } = this.state;
    await this.take(action.meanwhile);
    const fresh = expectationOf(this.state, action);
    if (this.isOver || fresh === undefined) return undefined;
    if (!plan.isBinding) return fresh;
    return expectationOfStale(this.state, action, { expected: planned, keys });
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

  /** Sorts the secret-like values into those that are secrets and those that are not. */
  #classify(writes: ReadonlyMap<string, string | undefined>, action?: Action): void {
    // Only a user who says so may copy a secret to where it can be read.
    const isCopied = action?.do.kind === "promote" && action.do.notSecret === undefined;
    for (const [key, value] of writes) {
      for (const secret of secretsIn(value ?? "")) {
        if (isSecretKey(key)) this.#secrets.add(secret);
        else if (!isCopied) this.#disclosed.add(secret);
      }
    }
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

  /**
   * The model continues from what is stored. That is what it expected, unless a violation has just been
   * reported, so one fault does not hide those in later steps.
   */
  #adopt(snapshots: readonly Snapshot[]): void {
    const state = this.state;
    for (const snapshot of snapshots) {
      const changed = differingKeys(this.#snapshot.stored, snapshot.stored).filter(isModelKey);
      const keys = [...new Set(changed.map(modelKeyOf))];
      const { revision, stored } = snapshot;
      if (keys.length > 0)
        state.commits.push({ revision, keys, before: state.keys, rolesBefore: state.roles });
      state.keys = keysOf(stored);
      state.requests = state.requests.filter(({ id }) => stored.has(`_quorate/requests/${id}`));
      this.#classify(state.keys);
      this.#snapshot = snapshot;
    }
  }

  async #adoptRoles(): Promise<void> {
    const environments = environmentsOf(this.state.keys);
    const roles = [...(await this.#setup.site.roles())];
    this.state.roles = new Set(roles.filter((role) => environments.includes(role.split(" ")[1]!)));
  }

  /** The model's memory is its own. Only after a lost response does it look whether the run has written. */
  #remember(action: Action, run: Pick<Trial, "expected" | "outcome" | "before" | "after">): void {
    const state = this.state;
    const { env, remembered } = run.expected;
    if (env === undefined || remembered === undefined || action.end !== undefined) return;
    if (action.do.kind === "canary") return;
    const hasRun =
      action.losesResponse === true
        ? run.before.stored.get(recordKey(env)) !== run.after.stored.get(recordKey(env))
        : run.outcome?.verdict === "passed";
    if (hasRun && hasRole(state, action.user ?? "root", env, "releaser"))
      state.memories.set(env, merged(state.memories.get(env), remembered, state.keys, env));
  }

  #noteRequest({ expected, before, after }: Pick<Trial, "expected" | "before" | "after">): void {
    const { env, writes, named, remembered, refusals } = expected;
    for (const [key, revision] of after.revisions) {
      const id = /^_quorate\/requests\/(.*)/.exec(key)?.[1];
      if (id === undefined || before.stored.has(key) || refusals.length > 0) continue;
      this.state.requests.push({ id, revision, env: env!, writes, named, remembered });
    }
  }
}

/** A function may choose each step by the model's state at that time. */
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
