// What must be true after every action. No property predicts a verdict, so none can agree with a wrong rule.
// To add one, add a function to `properties`. An exemption needs a comment that says why the property is wrong there.
import type { Outcome, Plan } from "./driver.ts";
import {
  movedValuesStayHidden,
  secretsChangeByName,
  secretsDoNotComeBack,
  secretsStayHidden,
  secretsStayWithTheirRoles,
  transactionsStayWhole,
} from "./secret-properties.ts";
import { asRoot, formatFlags, type Site } from "./site.ts";
import {
  deliveredTo,
  environmentsOf,
  formatsOf,
  isBlank,
  isSecretKey,
  mayRead,
  nameOf,
  partsOf,
  settingOf,
} from "./state.ts";
import {
  definitionKey,
  fileNameOf,
  ownPrefix,
  schemaKey,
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
import {
  type Breach,
  differingKeys,
  givenBy,
  hasRun,
  type Trial,
  whyNot,
  writesOf,
} from "./trial.ts";

type Event = { readonly kind: string; readonly revision: number };
type Property = (trial: Trial) => Iterable<Breach> | AsyncIterable<Breach>;

const hasUnknown = ({ findings }: Outcome): boolean => findings.some(({ isUnknown }) => isUnknown);

const lacksPermission = ({ output }: Outcome): boolean =>
  /permission|your roles|may not|you need|only root|releaser of|no application named|that you may read|readable key/i.test(
    output,
  );

const changedSettingsOf = ({ before, after }: Trial): string[] =>
  differingKeys(keysOf(before.stored), keysOf(after.stored)).filter(
    (key) => partsOf(key).prefix !== "",
  );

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

/** Each given value arrives with its type. Nothing else changes unless it is pruned, and nothing that is excluded. */
function* onlyWhatWasAsked(trial: Trial): Iterable<Breach> {
  const { action, plan, before, after } = trial;
  const operation = action.do;
  const earlier = orphanedMarks(before.stored);
  const orphans = orphanedMarks(after.stored).filter((key) => !earlier.includes(key));
  if (orphans.length > 0 && operation.kind !== "undo") yield ["a mark lost its key", orphans];
  const { prefix, settings } = givenBy(operation);
  if (!hasRun(trial) || prefix === "") return;
  const overwritten = ("overwrite" in operation && operation.overwrite) || [];
  const isExcluded = (name: string): boolean =>
    !overwritten.includes(name) &&
    (("exclude" in operation && operation.exclude) || []).some((each) =>
      each.endsWith("*")
        ? nameOf(name).startsWith(each.slice(0, -1))
        : nameOf(each) === nameOf(name),
    );
  const named = [
    ...Object.keys(settings),
    ...(("deleted" in operation && operation.deleted) || []),
  ].map(nameOf);
  const { env } = partsOf(prefix);
  const prefixes = env === undefined ? [prefix] : [prefix, secretsPrefix(env)];
  const keys = keysOf(after.stored);
  for (const key of changedSettingsOf(trial)) {
    const { prefix: written, name } = partsOf(key);
    const isPruned = "prune" in operation && written === prefix && !keys.has(key);
    if (
      !prefixes.includes(written) ||
      isExcluded(name) ||
      !(named.includes(nameOf(name)) || isPruned)
    )
      return yield ["a value changed unasked", key];
  }
  for (const [name, value] of Object.entries(settings)) {
    const stored = [...keys].filter(
      ([key]) =>
        prefixes.includes(partsOf(key).prefix) && settingOf(partsOf(key).name) === settingOf(name),
    );
    if (isExcluded(name) || stored.some(([, each]) => each === value)) continue;
    // A blank stands for a stored secret, a schema may ask for another type, and the plan says what it has not compared.
    const isKeptSecret =
      isBlank(value) && /hush|^""$|^null$/.test(stored.map(([, each]) => each).join());
    const isUncompared = hasUnknown(plan) && stored.every(([key]) => isSecretKey(key));
    if (!isKeptSecret && !isUncompared)
      return yield [`a given value did not arrive (${name})`, { value, stored }];
  }
}

/** `apply` changes a value that no file has given only if the step names it. */
function* hotfixesSurvive(trial: Trial): Iterable<Breach> {
  const { action, subject, state, after } = trial;
  const operation = action.do.kind === "approve" ? subject.request!.made : action.do;
  if (operation.kind !== "apply") return;
  const { env, file, overwrite = [] } = operation;
  for (const key of changedSettingsOf(trial).filter((each) => !isSecretKey(each))) {
    const { name } = partsOf(key);
    const value = state.keys.get(key);
    if (value === undefined || overwrite.map(nameOf).includes(nameOf(name))) continue;
    const hasMoved =
      file[name] === value && keysOf(after.stored).get(secretsPrefix(env) + name) === value;
    if (!hasMoved && !state.applied.has(`${env} ${settingOf(name)}=${value}`))
      yield ["apply took back somebody's value", { key, value }];
  }
}

/** A pipeline that nobody disturbs has no conflict. */
function* pipelinesAreNotRefused({ action, state, plan }: Trial): Iterable<Breach> {
  const operation = action.do;
  if (operation.kind !== "apply" || action.meanwhile !== undefined) return;
  const isUndisturbed = state.undisturbed.get(operation.env) === fileNameOf(operation);
  if (isUndisturbed && plan.findings.some(({ kind }) => kind === "conflict"))
    yield ["a conflict", plan.output];
}

/** What has failed in a canary is not approved. */
function* failedCanariesBlock(trial: Trial): Iterable<Breach> {
  const { action, state, plan, libraryPlan = plan } = trial;
  if (action.do.kind === "approve" && hasRun(trial) && state.failed.has(writesOf(libraryPlan)))
    yield ["it was approved", plan.output];
}

/** An approval asks no question, because the request's author has answered it. */
function* approvalsDoNotAsk({ action, plan }: Trial): Iterable<Breach> {
  if (
    ["approve", "canary"].includes(action.do.kind) &&
    plan.findings.some(({ kind }) => kind === "looks-secret")
  )
    yield ["it asks", plan.output];
}

/** An undo of the last change brings every value back. */
function* undoRestores(trial: Trial): Iterable<Breach> {
  const { action, caller, subject, state, plan, after } = trial;
  const last = state.commits.at(-1);
  if (
    action.do.kind !== "undo" ||
    action.do.exclude ||
    !hasRun(trial) ||
    last?.revision !== subject.revision
  )
    return;
  const keys = keysOf(after.stored);
  // A setting that has become a secret stays one, and a user cannot undo what their roles hide.
  const isSecret = (key: string): boolean =>
    [...state.commits.flatMap((each) => each.keys), ...state.keys.keys()].some(
      (each) => isSecretKey(each) && partsOf(each).name === partsOf(key).name,
    );
  const hasLeftOut = /has become a secret/.test(plan.output);
  const differing = differingKeys(last!.before, keys).filter(
    (key) => mayRead(state, caller.user, key) && !(hasLeftOut && isSecret(key)),
  );
  if (differing.length > 0) yield ["a value did not come back", differing];
}

/** The commands and the console show the library's plan. */
function* samePlan({ plan, libraryPlan, action }: Trial): Iterable<Breach> {
  if (libraryPlan === undefined) return;
  const outputs = [plan.output, libraryPlan.output];
  const changesOf = ({ changes }: Plan): string =>
    changes
      .map(({ type, key }) => `${type === "delete"} ${key}`)
      .toSorted()
      .join();
  const passCount = [plan, libraryPlan].filter((each) => each.verdict === "passed").length;
  // A front end may show a plan that its user cannot run, and a command fails if it has nothing to bring back.
  if (
    passCount === 1 &&
    (libraryPlan.changes.length > 0 || libraryPlan.verdict !== "passed") &&
    ![plan, libraryPlan].some(lacksPermission)
  )
    yield ["another verdict", outputs];
  // The commands describe a definition in sentences.
  if (["define", "misdefine"].includes(action.do.kind)) return;
  if (passCount === 2 && changesOf(plan) !== changesOf(libraryPlan))
    yield ["other changes", outputs];
}

/** Every user gets root's verdict, apart from the permission and "not compared". Another login gets the password's. */
function* sameVerdict({ plan, rootPlan, passwordPlan }: Trial): Iterable<Breach> {
  const summary = (of: Plan): string => `${of.verdict} ${of.changes.map(({ key }) => key).join()}`;
  if (
    passwordPlan !== undefined &&
    plan.verdict !== "unknown" &&
    summary(plan) !== summary(passwordPlan)
  )
    return yield ["a password gets another plan", [plan.output, passwordPlan.output]];
  if (rootPlan === undefined || plan.verdict === "unknown") return;
  const outputs = [plan.output, rootPlan.output];
  const isStopped = plan.verdict === "passed" && rootPlan.verdict !== "passed";
  if (isStopped && /nothing to do/.test(plan.output))
    return yield ["nothing to do, where root is stopped", outputs];
  if (
    isStopped &&
    rootPlan.findings.some(({ kind }) => kind === "looks-secret" || kind === "misplaced-secret") &&
    !lacksPermission(plan)
  )
    return yield [`only root is stopped: ${whyNot(rootPlan)}`, outputs];
  if (summary(plan) !== summary(rootPlan) && !hasUnknown(plan) && !lacksPermission(plan))
    yield [`root gets another plan: ${whyNot(rootPlan) || "other changes"}`, outputs];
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

/** `render` and `etcd.settings` give what the prefixes have. A change that passes without a word breaks no machine. */
async function* delivery(trial: Trial): AsyncIterable<Breach> {
  const { site, state, plan, action, after } = trial;
  const keys = keysOf(after.stored);
  const isWarned =
    action.meanwhile !== undefined || hasUnknown(plan) || /refuse all settings/.test(plan.output);
  for (const env of environmentsOf(keys)) {
    const wanted = deliveredTo(keys, env);
    if (wanted.join() === deliveredTo(state.keys, env).join()) continue;
    // An environment is not delivered before it has a setting of its own.
    const isInUse = [state.keys, keys].some((each) =>
      [...each.keys()].some((key) => key.startsWith(ownPrefix(env))),
    );
    for (const format of formatsOf(state, env)) {
      const { status, out, err } = await site.quorate(asRoot, [
        "render",
        "--app=shop",
        `--env=${env}`,
        ...formatFlags[format],
      ]);
      if (status !== 0 && isInUse && !isWarned) yield [`${format} is not delivered`, [env, err]];
      if (status !== 0 || format !== "json") continue;
      const lines = linesOf(parseExactly(out));
      if (lines.join() !== wanted.join()) yield ["render gives other values", { lines, wanted }];
      const values = await settingsOf(site, env);
      if (values?.join() !== wanted.map(forNode).toSorted().join())
        yield ["etcd.settings gives other values", { values, wanted }];
      const hasBothForms = (all: readonly string[]): boolean =>
        ["nodes=", "nodes[]="].every((start) => all.some((line) => line.startsWith(start)));
      const isNew = hasBothForms(lines) && !hasBothForms(deliveredTo(state.keys, env));
      // Going back is never refused.
      if (isNew && !isWarned && !["undo", "revert", "undelete"].includes(action.do.kind))
        yield ["a list arrives twice", lines];
    }
  }
}

/** After a run with `--prune`, the check passes. A second run writes nothing. */
async function* applySettles(trial: Trial): AsyncIterable<Breach> {
  const { site, driver, caller, action, plan, after } = trial;
  const operation = action.do;
  if (operation.kind !== "apply" || !hasRun(trial)) return;
  if (operation.prune === true && !hasUnknown(plan)) {
    const check = await driver.check(caller, operation);
    if (check.verdict !== "passed") yield ["the check fails after a run", check.output];
  }
  const again = await (await driver.plan(caller, operation, {})).run(caller);
  const written = differingKeys(after.stored, (await site.snapshot()).stored);
  if (written.length > 0) yield ["a second run wrote", written];
  else if (again.verdict !== "passed")
    yield [`a second run did not pass: ${whyNot(again)}`, again.output];
}

/**
 * An environment's history lists each revision since the last compaction that changed one of its keys which
 * the user may read. It lists no other key of the application. No user sees a secret there, or what it was
 * as a setting.
 */
async function* historyIsComplete(trial: Trial): AsyncIterable<Breach> {
  const { driver, caller, revisions, secrets, moved, state, after } = trial;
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
      if (moved.some((value) => output.includes(value)))
        return yield ["it has a moved secret", output];
    }
  }
}

/** Each revision that changed the application is one event, and no user's events have a secret. */
async function* eventsAreComplete(trial: Trial): AsyncIterable<Breach> {
  const { site, caller, revisions, secrets, before, after } = trial;
  if (after.revision === before.revision) return;
  // The keys that a removed environment has left belong to no application.
  const environments = environmentsOf(keysOf(after.stored));
  const isLeft = (key: string): boolean =>
    !environments.includes(partsOf(key).env ?? environments[0] ?? "");
  if (changedSettingsOf(trial).some(isLeft)) return;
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
  refusalWritesNothing,
  planIsKept,
  onlyWhatWasAsked,
  hotfixesSurvive,
  pipelinesAreNotRefused,
  failedCanariesBlock,
  approvalsDoNotAsk,
  undoRestores,
  samePlan,
  sameVerdict,
  secretsStayHidden,
  movedValuesStayHidden,
  secretsChangeByName,
  secretsDoNotComeBack,
  transactionsStayWhole,
  secretsStayWithTheirRoles,
  delivery,
  historyIsComplete,
  eventsAreComplete,
  // This one may write, so it comes last.
  applySettles,
} satisfies Record<string, Property>;

export type PropertyName = keyof typeof properties;
