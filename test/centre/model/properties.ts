// What must be true after every action. To add a property, add a function to `properties`.
// It yields a cause, which is the same wherever one fault shows, and the details of this case.
import type { Caller, Driver, Outcome, Plan } from "./driver.ts";
import type { Expectation } from "./model.ts";
import { isKept } from "./record.ts";
import { asRoot, formatFlags, type Site, type Snapshot } from "./site.ts";
import {
  deliveredTo,
  environmentsOf,
  formatsOf,
  isSecretKey,
  type Keys,
  mayRead,
  mayWrite,
  namesIn,
  obstacleTo,
  partsOf,
  secretsIn,
  settingOf,
  type State,
  withWrites,
} from "./state.ts";
import {
  type Action,
  definitionKey,
  ownPrefix,
  recordKey,
  schemaKey,
  schemas,
  secretsPrefix,
  sharedPrefix,
  users,
} from "./steps.ts";
import {
  isModelKey,
  keysOf,
  linesOf,
  modelKeyOf,
  orphanedMarks,
  parseExactly,
} from "./stored-keys.ts";

/** One action that has been planned, and perhaps run. */
export interface Trial {
  readonly site: Site;
  readonly driver: Driver;
  readonly action: Action;
  readonly caller: Caller;
  readonly plan: Plan;
  readonly planned: Expectation;
  /** Whether planning alone has changed a key. */
  readonly hasPlanWritten: boolean;
  /** The same plan for root, and for this user with a password, if those are other callers. */
  readonly rootPlan: Plan | undefined;
  readonly passwordPlan: Plan | undefined;
  /** The library's plan, if this one is a front end's. */
  readonly libraryPlan: Plan | undefined;
  /** The model just before the run, what it expects of the run, and the run's outcome. A dry run has none. */
  readonly state: State;
  readonly expected: Expectation;
  readonly outcome: Outcome | undefined;
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The revisions in which the run changed settings or secrets. */
  readonly revisions: readonly number[];
  /** The values that have only ever been secrets. */
  readonly secrets: readonly string[];
}

type Event = { readonly kind: string; readonly revision: number };
type Breach = readonly [cause: string, details: unknown];
type Property = (trial: Trial) => Iterable<Breach> | AsyncIterable<Breach>;

export const differingKeys = (one: Keys, other: Keys): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((key) => one.get(key) !== other.get(key));

const hasRun = ({ action, outcome }: Trial): boolean =>
  outcome?.verdict === "passed" && action.end === undefined;
const hasUnknown = ({ findings }: Outcome): boolean => findings.some(({ isUnknown }) => isUnknown);

function whyNot({ findings, output }: Outcome): string {
  const kinds = new Set(findings.filter(({ blocks }) => blocks).map(({ kind }) => kind));
  const error = /^Error: (.*)/m.exec(output)?.[1] ?? "";
  return [...kinds].join() || error.replaceAll(/\S*[/\d]\S*/g, "…").slice(0, 70);
}

/** The verdict is the model's. */
function* verdict({ plan, planned, outcome, expected, action }: Trial): Iterable<Breach> {
  const cases = [{ said: plan, reasons: planned.refusals, by: planned }];
  if (outcome !== undefined) {
    const reasons = [...expected.refusals, ...expected.denials];
    cases.push({ said: outcome as Plan, reasons, by: expected });
  }
  for (const { said, reasons, by } of cases) {
    if (said.verdict === "passed") {
      if (reasons.length > 0) return yield [`passed although ${reasons[0]}`, said.output];
      if (said === plan && by.warnings.length > 0 && said.findings.length === 0) {
        return yield [`no warning that ${by.warnings[0]}`, said.output];
      }
      continue;
    }
    const isExcused =
      [...by.refusals, ...by.denials, ...by.doubts].length > 0 ||
      (said.verdict === "unknown" && action.login === "token") ||
      (said === outcome && action.losesResponse === true && said.verdict !== "refused");
    if (!isExcused) return yield [`did not pass: ${whyNot(said)}`, said.output];
  }
}

/** A refusal or a dry run has written nothing. A request has written only itself. */
function* refusalWritesNothing(trial: Trial): Iterable<Breach> {
  const { action, outcome, before, after } = trial;
  if (trial.hasPlanWritten) yield ["a plan wrote", trial.plan.output];
  const keys = differingKeys(before.stored, after.stored);
  if (action.end === "request" && keys.some(isModelKey)) yield ["a request wrote settings", keys];
  if (outcome?.verdict === "passed" || keys.length === 0) return;
  if (action.losesResponse !== true) yield ["a refusal wrote", [keys, outcome?.output]];
  else if (/nothing was \w+/i.test(outcome?.output ?? "")) {
    yield ["it wrote, and says that it did not", outcome?.output];
  }
}

/** The run has changed the keys that the plan showed, to the values that it showed. */
function* planIsKept(trial: Trial): Iterable<Breach> {
  const { plan, action, before, after } = trial;
  if (!hasRun(trial) || plan.verdict !== "passed" || ["define", "canary"].includes(action.do.kind))
    return;
  if (action.meanwhile !== undefined && !plan.isBinding) return;
  const shown = new Set(plan.changes.map(({ key }) => modelKeyOf(key)));
  const hidden = differingKeys(before.stored, after.stored)
    .filter((key) => partsOf(key).prefix !== "")
    .filter((key) => !shown.has(modelKeyOf(key)));
  if (hidden.length > 0) yield ["it changed a key that the plan did not show", hidden];
  for (const change of plan.changes) {
    const text = after.stored.get(change.key);
    const isKept =
      change.type === "put"
        ? text === change.text
        : (text === undefined) === (change.type === "delete");
    if (!isKept) return yield ["a planned change was not made", [change, text]];
  }
}

function describeDifference(key: string, was?: string, wanted?: string, is?: string): string {
  const subject = isSecretKey(key) ? "a secret" : "a setting";
  if (wanted?.replaceAll('"', "") === is?.replaceAll('"', ""))
    return `${subject} has the wrong type`;
  if (is === was) return `${subject} was not ${wanted === undefined ? "deleted" : "written"}`;
  if (wanted === was) return `${subject} was ${is === undefined ? "deleted" : "written"} unasked`;
  return `${subject} has a wrong value`;
}

/**
 * Exactly those values have changed that the user gave or selected, each with its type. For an undo,
 * that is every setting, secret and schema of the change.
 */
function* onlyWhatWasAsked(trial: Trial): Iterable<Breach> {
  const { state, expected, action, before, after } = trial;
  if (!hasRun(trial) && trial.revisions.length === 0) return;
  if (expected.refusals.length > 0 || action.end !== undefined) return;
  // A canary is reviewed like an approval, and writes none of its values.
  const wanted = action.do.kind === "canary" ? state.keys : withWrites(state.keys, expected.writes);
  const stored = keysOf(after.stored);
  const removed = environmentsOf(state.keys).filter((env) => !environmentsOf(wanted).includes(env));
  // A setting may keep its stored spelling, and a removed environment its schema.
  const spellings = (keys: Keys, key: string): string =>
    [...keys]
      .flatMap(([other, value]) => (settingOf(other) === settingOf(key) ? [value] : []))
      .join();
  for (const key of differingKeys(wanted, stored)) {
    if (action.do.kind === "promote" && spellings(wanted, key) === spellings(stored, key)) continue;
    if (removed.some((env) => key === schemaKey(env))) continue;
    const values = [state.keys.get(key), wanted.get(key), stored.get(key)] as const;
    const cause = describeDifference(key, ...values);
    return yield [`${cause} (${partsOf(key).name})`, { key, "was, wanted, is": values }];
  }
  const earlier = orphanedMarks(before.stored);
  const orphans = orphanedMarks(after.stored).filter((key) => !earlier.includes(key));
  if (orphans.length > 0 && action.do.kind !== "undo") yield ["a mark lost its key", orphans];
}

/** The commands and the console show the library's plan. */
function* samePlan({ plan, libraryPlan, planned, action }: Trial): Iterable<Breach> {
  if (libraryPlan === undefined) return;
  const outputs = [plan.output, libraryPlan.output];
  const changesOf = ({ changes }: Plan): string =>
    changes
      .map(({ type, key }) => `${type === "delete"} ${key}`)
      .toSorted()
      .join();
  const passCount = [plan, libraryPlan].filter((each) => each.verdict === "passed").length;
  // A front end may show a plan that its user cannot run.
  if (passCount === 1 && planned.denials.length === 0) yield ["another verdict", outputs];
  // The commands describe a definition in sentences.
  if (["define", "misdefine"].includes(action.do.kind)) return;
  if (passCount === 2 && changesOf(plan) !== changesOf(libraryPlan))
    yield ["other changes", outputs];
}

/** The review knows only the secrets that the user may read, so only root is asked about such a name. */
function writesNameOfUnreadSecret({ state, caller, plan }: Trial): boolean {
  const names = plan.changes.map(({ key }) => partsOf(key).name);
  return [...state.keys.keys()].some(
    (key) =>
      isSecretKey(key) && !mayRead(state, caller.user, key) && names.includes(partsOf(key).name),
  );
}

/** A user with fewer rights gets root's verdict, or "unknown". Another login gets the password's. */
function* sameVerdict(trial: Trial): Iterable<Breach> {
  const { plan, planned, rootPlan, passwordPlan } = trial;
  const summary = (of: Plan): string => `${of.verdict} ${of.changes.map(({ key }) => key).join()}`;
  if (passwordPlan !== undefined && plan.verdict !== "unknown") {
    if (summary(plan) !== summary(passwordPlan)) {
      return yield ["a password gets another plan", [plan.output, passwordPlan.output]];
    }
  }
  if (rootPlan === undefined || plan.verdict !== "passed") return;
  if (whyNot(rootPlan) === "secret-elsewhere" && writesNameOfUnreadSecret(trial)) return;
  const outputs = [plan.output, rootPlan.output];
  if (rootPlan.verdict !== "passed" && /nothing to do/.test(plan.output)) {
    yield ["nothing to do, where root is stopped", outputs];
  } else if (
    summary(plan) !== summary(rootPlan) &&
    !hasUnknown(plan) &&
    planned.denials.length === 0
  ) {
    yield [`root gets another plan: ${whyNot(rootPlan) || "other changes"}`, outputs];
  }
}

/** No output, request, decision or status contains a secret's value. */
function* secretsStayHidden({ plan, outcome, after, secrets }: Trial): Iterable<Breach> {
  const open = [...after.stored].filter(([key]) => key.startsWith("_quorate/"));
  const places = {
    "the plan": plan.output,
    "the output": outcome?.output ?? "",
    "a request or decision": open.join(),
    "a status": after.statuses.join(),
  };
  for (const [place, text] of Object.entries(places)) {
    const secret = secrets.find((value) => text.includes(value));
    if (secret !== undefined) return yield [`${place} has a secret`, [secret, text]];
  }
}

/** A Node program cannot hold a long number, and gets its digits as text. */
function forNode(line: string): string {
  const at = line.indexOf("=") + 1;
  const value = line.slice(at).replaceAll(/(?<![\d"])\d{17,}/g, '"$&"');
  return line.slice(0, at) + JSON.stringify(JSON.parse(value));
}

async function settingsOf(site: Site, env: string): Promise<string[] | undefined> {
  const settings = await site.root
    .settings({ app: "shop", env, report: false })
    .catch(() => undefined);
  if (settings === undefined) return undefined;
  const lines = linesOf(settings.value);
  await settings.close();
  return lines;
}

/** `render` and `etcd.settings` give what the model says, in each format of the running machines. */
async function* delivery({ site, state, after }: Trial): AsyncIterable<Breach> {
  const keys = keysOf(after.stored);
  for (const env of environmentsOf(keys)) {
    const wanted = deliveredTo(keys, env);
    if (wanted.join() === deliveredTo(state.keys, env).join()) continue;
    for (const format of formatsOf(state, env)) {
      const obstacle = obstacleTo(keys, env, format);
      const words = ["render", "--app=shop", `--env=${env}`, ...formatFlags[format]];
      const { status, out, err } = await site.quorate(asRoot, words);
      if (obstacle !== undefined) {
        if (status === 0) yield [`it is delivered although ${obstacle}`, [env, out]];
      } else if (status !== 0) yield [`${format} is not delivered`, [env, err]];
      else if (format === "json") {
        const lines = linesOf(parseExactly(out));
        if (lines.join() !== wanted.join()) yield ["render gives other values", { lines, wanted }];
        const values = await settingsOf(site, env);
        if (values?.join() !== wanted.map(forNode).toSorted().join()) {
          const isLong = wanted.some((line) => /\d{17}/.test(line));
          yield [
            `etcd.settings gives other values${isLong ? " with a long number" : ""}`,
            { values, wanted },
          ];
        }
      }
    }
  }
}

/** `apply --check` passes exactly when the own settings equal the file. A second `apply` writes nothing. */
async function* applySettles(trial: Trial): AsyncIterable<Breach> {
  const { site, driver, caller, action, after } = trial;
  const operation = action.do;
  if (operation.kind !== "apply" || trial.plan.verdict !== "passed") return;
  const { env, file, schema } = operation;
  const keys = keysOf(after.stored);
  if (!environmentsOf(keys).includes(env)) return;
  const isOpen = (name: string): boolean => !keys.has(secretsPrefix(env) + name);
  const names = [...new Set([...Object.keys(file), ...namesIn(keys, ownPrefix(env))])];
  // The check reviews the operation's schema, whether or not it has been published.
  const checked = withWrites(keys, new Map(schema && [[schemaKey(env), schemas[schema]]]));
  const kept = (hasMemory: boolean): string[] =>
    names.filter((name) => !(name in file) && isKept(checked, operation, name, hasMemory));
  const exempt = kept(after.stored.has(recordKey(env)));
  const differing = names.filter(
    (name) =>
      isOpen(name) && !exempt.includes(name) && keys.get(ownPrefix(env) + name) !== file[name],
  );
  const check = await driver.check(asRoot, operation);
  if (check.verdict === "passed" && differing.length > 0) {
    yield [`the check misses a difference (${differing[0]})`, check.output];
  }
  const isComparable =
    hasRun(trial) ||
    (names.every(isOpen) && schema === undefined && operation.secret === undefined);
  if (
    check.verdict !== "passed" &&
    differing.length === 0 &&
    isComparable &&
    names.every((name) => isOpen(name) || name in file)
  ) {
    yield ["the check fails without a difference", check.output];
  }
  if (!hasRun(trial)) return;
  const again = await (await driver.plan(caller, operation, {})).run(caller);
  const written = differingKeys(after.stored, (await site.snapshot()).stored);
  if (written.length > 0) yield ["a second run wrote", written];
  // What the first run has kept as a possible secret counts as somebody else's from then on.
  else if (again.verdict !== "passed" && !(operation.prune && kept(false).length > exempt.length))
    yield [`a second run did not pass: ${whyNot(again)}`, again.output];
}

/** Nobody has read or written what their roles forbid, and the roles allow what the model says. */
async function* rolesHold(trial: Trial): AsyncIterable<Breach> {
  const { site, state, expected, action, caller, plan, outcome, after } = trial;
  const keys = keysOf(after.stored);
  const forbidden = differingKeys(state.keys, keys).filter(
    (key) => !mayWrite(state, caller.user, key),
  );
  if (forbidden.length > 0) yield ["a forbidden key was written", forbidden];
  const visible = JSON.stringify([
    action,
    [...state.keys].filter(([key]) => mayRead(state, caller.user, key)),
  ]);
  for (const [text] of (action.meanwhile === undefined
    ? plan.output + (outcome?.output ?? "")
    : ""
  ).matchAll(/db\.[\w-]+\.internal/g)) {
    const isOld = state.commits.some(({ before }) =>
      [...before].some(([key, value]) => value.includes(text) && mayRead(state, caller.user, key)),
    );
    const isRequested = JSON.stringify([...expected.writes]).includes(text);
    if (!visible.includes(text) && !isOld && !isRequested)
      return yield ["a forbidden value was shown", text];
  }
  if (!hasRun(trial) || expected.refusals.length > 0) return;
  if (
    expected.roles === state.roles &&
    environmentsOf(keys).join() === environmentsOf(state.keys).join()
  )
    return;
  const now = { ...state, keys, roles: expected.roles };
  // An environment that is defined again may or may not get its former users back.
  const kept = environmentsOf(keys).filter(
    (env) => action.do.kind !== "define" || environmentsOf(state.keys).includes(env),
  );
  for (const prefix of kept.flatMap((env) => [ownPrefix(env), secretsPrefix(env)])) {
    for (const user of users) {
      const reads = await site
        .clientOf(user)
        .count({ prefix })
        .then(
          () => true,
          () => false,
        );
      if (reads === mayRead(now, user, prefix)) continue;
      return yield [reads ? "a user reads too much" : "a role does not work", { user, prefix }];
    }
  }
}

/**
 * The values that a change has taken out of an environment's settings while it wrote the secret of that name.
 * One that another setting has had, or that has become a setting again, is public.
 */
function movedValuesOf({ commits, keys: now, compactedAt }: State, env: string): string[] {
  const versions = [...commits.map(({ before }) => before), now];
  return commits.flatMap(({ revision, keys, before }, at) =>
    keys.flatMap((key) => {
      const { name } = partsOf(key);
      const isMove = key === ownPrefix(env) + name && keys.includes(secretsPrefix(env) + name);
      if (!isMove || revision <= compactedAt || versions[at + 1]!.has(key)) return [];
      const open = versions.flatMap((version, index) =>
        [...version].filter(([other]) => !isSecretKey(other) && (other !== key || index > at)),
      );
      return secretsIn(before.get(key) ?? "").filter((value) => !open.join().includes(value));
    }),
  );
}

/** A plan that brings back earlier values hides the moved ones from whoever may read the secrets. */
function* movedValuesStayHidden({ action, caller, plan, state }: Trial): Iterable<Breach> {
  // After an interference, the state is no longer the one that the plan has read.
  if (!["undo", "revert", "undelete"].includes(action.do.kind) || action.meanwhile !== undefined)
    return;
  const moved = environmentsOf(state.keys)
    .filter((env) => mayRead(state, caller.user, secretsPrefix(env)))
    .flatMap((env) => movedValuesOf(state, env));
  if (moved.some((value) => plan.output.includes(value)))
    yield ["the plan has a moved secret", plan.output];
}

/**
 * An environment's history lists each revision since the last compaction that changed one of its keys which
 * the user may read. It lists no other key of the application, and shows no secret. Whoever may read the secrets
 * does not see what they were as settings either, even after they have been deleted.
 */
async function* historyIsComplete(trial: Trial): AsyncIterable<Breach> {
  const { driver, caller, revisions, secrets, state, after } = trial;
  const keys = keysOf(after.stored);
  const changed = differingKeys(state.keys, keys);
  const made = revisions.length === 1 ? [{ revision: revisions[0]!, keys: changed }] : [];
  const commits = [...state.commits, ...made].filter((each) => each.revision > state.compactedAt);
  const isOf = (env: string, key: string): boolean =>
    key.startsWith(sharedPrefix) ||
    partsOf(key).env === env ||
    [schemaKey(env), definitionKey].includes(key);
  // The users take turns, so that those who never write read the history too.
  const readers = new Set([caller.user, users[commits.length % users.length]!]);
  for (const env of environmentsOf(keys).filter((of) => changed.some((key) => isOf(of, key)))) {
    // A change of the definition may have changed the roles, which the model has not seen yet.
    for (const user of changed.includes(definitionKey) ? (["root"] as const) : readers) {
      if (!mayRead(state, user, ownPrefix(env))) continue;
      const isListed = (key: string): boolean => isOf(env, key) && mayRead(state, user, key);
      const { listed, output } = await driver.history({ user, login: "password" }, env);
      const missing = commits.find(
        (each) => each.keys.some(isListed) && !listed.has(each.revision),
      );
      if (missing !== undefined) return yield ["a revision is missing", [user, missing, output]];
      for (const { revision, keys: written } of commits) {
        const shown = (listed.get(revision) ?? []).filter(isModelKey).map(modelKeyOf);
        const foreign = shown.find((key) => !isListed(key));
        if (foreign !== undefined) return yield ["it lists a foreign key", [user, env, foreign]];
        if (written.some(isListed) && !shown.some((key) => written.includes(key)))
          return yield ["a revision lacks its keys", [user, revision, output]];
      }
      if (secrets.some((value) => output.includes(value))) return yield ["it has a secret", output];
      const moved = mayRead(state, user, secretsPrefix(env)) ? movedValuesOf(state, env) : [];
      if (moved.some((value) => output.includes(value)))
        return yield ["it has a moved secret", output];
    }
  }
}

/** Each revision that changed the application is one event, and no user's events have a secret. */
async function* eventsAreComplete(trial: Trial): AsyncIterable<Breach> {
  const { site, caller, revisions, secrets, before, after } = trial;
  if (after.revision === before.revision) return;
  const words = ["events", "--app=shop", `--since=${before.revision + 1}`];
  const all = await site.quorate(asRoot, words);
  const { user } = caller;
  const own = user === "root" ? all : await site.quorate({ user, login: "password" }, words);
  if (all.status !== 0) return yield ["they cannot be read", all.err];
  if (secrets.some((value) => (all.out + own.out).includes(value)))
    yield ["one has a secret", all.out + own.out];
  const events = all.out.split("\n").flatMap((line) => (line ? [JSON.parse(line) as Event] : []));
  const isDefined = before.stored.get(definitionKey) !== after.stored.get(definitionKey);
  const changes = events
    .filter(({ kind }) => kind === (isDefined ? "definition" : "change"))
    .map(({ revision }) => revision);
  const wrong = revisions.filter((one) => changes.filter((other) => other === one).length !== 1);
  if (wrong.length > 0) yield ["a change is not one event", [wrong, all.out]];
}

export const properties = {
  verdict,
  refusalWritesNothing,
  planIsKept,
  onlyWhatWasAsked,
  samePlan,
  sameVerdict,
  secretsStayHidden,
  movedValuesStayHidden,
  delivery,
  rolesHold,
  historyIsComplete,
  eventsAreComplete,
  // This one may write, so it comes last.
  applySettles,
} satisfies Record<string, Property>;

export type PropertyName = keyof typeof properties;
