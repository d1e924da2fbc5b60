// What must be true of secrets after every action. Each secret is a unique text, so a search finds any copy.
import { environmentsOf, hasRole, isSecretKey, partsOf, secretsIn } from "./state.ts";
import { definitionKey, type Operation, ownPrefix, secretsPrefix, users } from "./steps.ts";
import { keysOf } from "./stored-keys.ts";
import { type Breach, differingKeys, hasRun, type Trial } from "./trial.ts";

/** A value that was given as a secret is in no output, and in no key outside the prefixes for secrets. */
export function* secretsStayHidden({ plan, outcome, after, secrets }: Trial): Iterable<Breach> {
  const places = {
    "the plan": plan.output,
    "the output": outcome?.output ?? "",
    "a key that developers read": [...after.stored].filter(([key]) => !isSecretKey(key)).join(),
    "a status": after.statuses.join(),
  };
  for (const [place, text] of Object.entries(places)) {
    const secret = secrets.find((value) => text.includes(value));
    if (secret !== undefined) return yield [`${place} has a secret`, [secret, text]];
  }
}

/** A setting that has become a secret is masked in every version, and its value never returns to the settings. */
export function* movedValuesStayHidden({
  plan,
  before,
  after,
  moved,
  action,
}: Trial): Iterable<Breach> {
  // After an interference, the plan is older than the move.
  if (action.meanwhile === undefined && moved.some((value) => plan.output.includes(value)))
    yield ["the plan has a moved secret", plan.output];
  if (!["undo", "revert", "undelete"].includes(action.do.kind)) return;
  for (const key of differingKeys(before.stored, after.stored))
    if (!isSecretKey(key) && moved.some((value) => after.stored.get(key)?.includes(value)))
      yield ["a moved secret is a setting again", key];
}

function namesSecret(operation: Operation, key: string): boolean {
  const { prefix, name } = partsOf(key);
  switch (operation.kind) {
    case "set":
      return name in operation.values || operation.deleted?.includes(name) === true;
    case "import":
      return operation.prefix === prefix || operation.overwrite?.includes(name) === true;
    case "apply":
      return operation.overwrite?.includes(name) === true;
    case "promote":
      return operation.names.includes(name);
    case "revert":
      return operation.key === key;
    case "undo":
      return true;
    case "approve":
    case "reject":
    case "canary":
    case "stop canary":
    case "undelete":
    case "define":
    case "misdefine":
    case "grant":
    case "revoke":
      return false;
  }
}

/** A stored secret is replaced or deleted only by a step that names it, its prefix or its transaction. */
export function* secretsChangeByName({ action, before, after }: Trial): Iterable<Breach> {
  const earlier = keysOf(before.stored);
  for (const key of differingKeys(earlier, keysOf(after.stored)))
    if (isSecretKey(key) && earlier.has(key) && !namesSecret(action.do, key))
      yield ["a secret changed unnamed", key];
}

/** A pipeline gives no secret a value that it has had. It restores no deleted secret that it does not name. */
export function* secretsDoNotComeBack({ action, state, before, after }: Trial): Iterable<Breach> {
  const operation = action.do;
  if (operation.kind !== "apply") return;
  const [earlier, later] = [keysOf(before.stored), keysOf(after.stored)];
  // A definition may take the list of secrets with it.
  const defined = state.commits.findLast(({ keys }) => keys.includes(definitionKey));
  const sinceRevision = Math.max(state.compactedAt, defined?.revision ?? 0);
  const commits = state.commits.filter(({ revision }) => revision > sinceRevision);
  for (const key of differingKeys(earlier, later)) {
    const values = commits.flatMap((commit) => commit.before.get(key) ?? []);
    if (!isSecretKey(key) || !later.has(key) || values.length === 0) continue;
    if (values.includes(later.get(key)!)) yield ["a secret has an earlier value again", key];
    else if (!earlier.has(key) && !namesSecret(operation, key))
      yield ["a deleted secret is back", key];
  }
}

/** Going back never gives machines a setting without the secret that changed with it. */
export function* transactionsStayWhole(trial: Trial): Iterable<Breach> {
  const { action, state, subject, revisions } = trial;
  const operation = action.do;
  if (operation.kind !== "revert" || revisions.length === 0 || action.meanwhile !== undefined)
    return;
  const { env } = partsOf(operation.key);
  if (env === undefined) return;
  const other = isSecretKey(operation.key) ? ownPrefix(env) : secretsPrefix(env);
  const undone = state.commits.find(({ revision }) => revision === subject.revision)!;
  if (undone.revision > state.compactedAt && undone.keys.some((key) => key.startsWith(other)))
    yield ["a transaction was split", undone.keys];
}

/** No environment gets a stored secret from a definition, and only its releasers and machines read one. */
export async function* secretsStayWithTheirRoles(trial: Trial): AsyncIterable<Breach> {
  const { site, state, action, before, after, secrets } = trial;
  const { kind } = action.do;
  if (!hasRun(trial) || !["define", "misdefine", "grant", "revoke", "undo"].includes(kind)) return;
  const readersIn = ({ stored }: Trial["after"], key: string): string[] => {
    type Environment = { name: string; prefixes: string[]; secrets?: string };
    const { environments = [] } = JSON.parse(stored.get(definitionKey) ?? "{}") as {
      environments?: Environment[];
    };
    return environments.flatMap(({ name, prefixes, secrets: own }) => [
      ...(prefixes.some((prefix) => key.startsWith(prefix)) ? [`${name}'s settings`] : []),
      ...(own !== undefined && key.startsWith(own) ? [name] : []),
    ]);
  };
  const stored = [...after.stored.keys()].filter(isSecretKey);
  // An undo names its transaction, and gives back what that has taken.
  for (const key of kind === "undo" ? [] : stored)
    if (readersIn(after, key).some((each) => !readersIn(before, key).includes(each)))
      return yield ["an environment gains a stored secret", key];
  const now = { ...state, roles: await site.roles() };
  for (const user of users)
    for (const key of stored) {
      const env = partsOf(key).env!;
      const text = await site
        .clientOf(user)
        .get(key)
        .then(
          (pair) => pair!.text,
          () => "",
        );
      const isRead = secretsIn(text).some((value) => secrets.includes(value));
      const isDefined = environmentsOf(keysOf(after.stored)).includes(env);
      if (
        isRead &&
        user !== "root" &&
        !(isDefined && hasRole(now, user, env, "releaser", "machine"))
      )
        return yield ["a user without the role reads a secret", { user, key }];
    }
}
