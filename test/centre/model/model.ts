// The reference model: what each operation must write, and when it must be refused.
// To add an operation, give it a type in steps.ts, a case in `intend`, a case in library-plans.ts and
// in each driver, and an entry in generator.ts.
import { canaryOf, judgeByCanaries } from "./canaries.ts";
import { findConflicts, isTakenForSecret, prune, remember } from "./record.ts";
import { judge } from "./review.ts";
import {
  changedAt,
  effectiveKeys,
  effectiveValue,
  environmentsOf,
  firstMachineOf,
  formatsOf,
  hasRole,
  isBlank,
  isSecretKey,
  type Keys,
  looksSecret,
  mayRead,
  type Memory,
  namesIn,
  type OpenRequest,
  partsOf,
  readableBy,
  roleOf,
  settingOf,
  type State,
  withWrites,
  type Writes,
} from "./state.ts";
import {
  type Action,
  type Answers,
  type Apply,
  definitionKey,
  type Import,
  type Operation,
  ownPrefix,
  type Promote,
  type RoleChange,
  schemaKey,
  schemas,
  secretsPrefix,
  type SetValues,
  sharedPrefix,
  start,
  type User,
  type Value,
} from "./steps.ts";

/** With neither a refusal, a denial nor a doubt, the operation must pass. */
export interface Expectation {
  /** If it passes, it writes exactly these, or puts them into its request. */
  readonly writes: Writes;
  /** Why it must not pass, not even as a dry run. */
  readonly refusals: string[];
  /** Why the user's roles forbid the run. A dry run may pass. */
  readonly denials: string[];
  /** Why the manual allows both verdicts. */
  readonly doubts: string[];
  /** What the plan must warn of. */
  readonly warnings: string[];
  /** The settings that may get another environment's value although they differ on purpose. */
  named: readonly string[];
  roles: ReadonlySet<string>;
  env?: string;
  /** What `apply` adds to its memory of that environment, now or at the approval. */
  remembered?: Memory | undefined;
  request?: OpenRequest;
  /** The machine that gets a canary. */
  machine?: string | undefined;
  /** The revision that an undo, a revert or an undelete takes back. */
  revision?: number;
}

export interface Case {
  readonly state: State;
  readonly user: User;
  /** The keys that the user may read. */
  readonly known: Keys;
  readonly expected: Expectation;
}

const fromEnd = <Item>(items: readonly Item[], back = 0): Item | undefined => items.at(-1 - back);

/** The schema makes it a secret, and a string. */
const isDeclaredIn = (keys: Keys, env: string, name: string): boolean =>
  name === "licence" && keys.get(schemaKey(env)) === schemas.licence;

const isSecretIn = (keys: Keys, env: string, name: string): boolean =>
  keys.has(secretsPrefix(env) + name) || isDeclaredIn(keys, env, name);

/** A null is stored as an empty value, which can be read as the string that the schema asks for. */
const withSchemaType = (keys: Keys, env: string, name: string, value: Value): Value =>
  isBlank(value) && isDeclaredIn(keys, env, name) ? '""' : value;

const isSecretAnywhere = (keys: Keys, name: string): boolean =>
  environmentsOf(keys).some((env) => isSecretIn(keys, env, name));

function write({ state, expected }: Case, key: string, value: Value | undefined): void {
  if (state.keys.get(key) !== value) expected.writes.set(key, value);
}

/** Writes a value where developers can read it. If it may be a secret, the user must say that it is none. */
function writeSetting(at: Case, key: string, value: Value, answers: Answers): void {
  const { name } = partsOf(key);
  if (at.state.keys.get(key) === value) return;
  write(at, key, value);
  if (answers.notSecret?.includes(name) === true) return;
  if (!looksSecret(name) && !isSecretAnywhere(withWrites(at.known, at.expected.writes), name))
    return;
  if (isBlank(value)) at.expected.doubts.push("a blank value may be a secret");
  else at.expected.refusals.push("a value may be a secret");
}

/** Writes a setting of an environment, or its secret. `isNamed` lets it replace a stored secret. */
function writeTo(
  at: Case,
  { env, name, value, isNamed }: { env: string; name: string; value: Value; isNamed: boolean },
  answers: Answers,
): void {
  const { expected } = at;
  const key = secretsPrefix(env) + name;
  const known = withWrites(at.known, expected.writes);
  if (!isSecretIn(known, env, name) && answers.secret?.includes(name) !== true) {
    return writeSetting(at, ownPrefix(env) + name, value, answers);
  }
  if (!mayRead(at.state, at.user, key))
    return void expected.doubts.push("a secret is not compared");
  const stored = known.get(key);
  if (known.has(ownPrefix(env) + name) && stored !== undefined) {
    expected.doubts.push("a name is both a setting and a secret");
  }
  if (stored !== undefined && isBlank(value)) return;
  if (stored !== undefined && stored !== value && !isNamed) {
    expected.refusals.push("a file replaces a stored secret");
  }
  write(at, key, withSchemaType(known, env, name, value));
  write(at, ownPrefix(env) + name, undefined);
}

function dropOtherSpellings(at: Case, prefix: string, name: string): void {
  for (const other of namesIn(at.known, prefix)) {
    if (other !== name && settingOf(other) === settingOf(name))
      write(at, prefix + other, undefined);
  }
}

function apply(at: Case, operation: Apply): void {
  const { env, file, schema, overwrite = [] } = operation;
  const { expected } = at;
  const prefix = ownPrefix(env);
  expected.env = env;
  if (!mayRead(at.state, at.user, prefix)) expected.refusals.push("the user may not read it");
  if (schema !== undefined) write(at, schemaKey(env), schemas[schema]);
  const skipped = [...(operation.exclude ?? [])];
  for (const [name, value] of Object.entries(file)) {
    if (skipped.includes(name)) continue;
    const isSecret =
      isSecretIn(withWrites(at.known, expected.writes), env, name) ||
      operation.secret?.includes(name) === true;
    if (isSecret && !mayRead(at.state, at.user, secretsPrefix(env))) skipped.push(name);
    if (isTakenForSecret(at, operation, name)) {
      expected.doubts.push("a secret is not compared");
      skipped.push(name);
      continue;
    }
    writeTo(at, { env, name, value, isNamed: overwrite.includes(name) }, operation);
    dropOtherSpellings(at, prefix, name);
  }
  if (operation.prune === true) prune(at, operation);
  findConflicts(at, operation);
  remember(at, operation, skipped);
}

/** A name keeps the spelling that the environment has, or else that of the first one that has it. */
function setValues(at: Case, operation: SetValues): void {
  const { env, values, deleted = [], overwrite = [] } = operation;
  const { known, expected } = at;
  expected.env = env;
  expected.named = Object.keys(values);
  if (!mayRead(at.state, at.user, ownPrefix(env)))
    expected.refusals.push("the user may not read it");
  const readable = [env, ...environmentsOf(known)].filter((each) =>
    mayRead(at.state, at.user, ownPrefix(each)),
  );
  for (const [given, value] of Object.entries(values)) {
    const spellings = readable.map(
      (each) => effectiveKeys(known, each).get(settingOf(given)) ?? [],
    );
    if (spellings.some((keys) => keys.length > 1)) expected.doubts.push("a name has two spellings");
    const [key] = spellings.flat();
    const name = key === undefined ? given : partsOf(key).name;
    const secret = known.get(secretsPrefix(env) + name);
    if (secret === undefined) writeTo(at, { env, name, value, isNamed: true }, operation);
    else write(at, secretsPrefix(env) + name, value);
    // The user has named the type, so the schema does not replace it.
    if (value === "null" && secret !== value && isDeclaredIn(known, env, name))
      expected.refusals.push("a misfit");
    if (secret !== undefined && !isBlank(secret) && isBlank(value) && !overwrite.includes(name))
      expected.refusals.push("a secret becomes empty");
  }
  for (const given of deleted) {
    const keys = [ownPrefix(env), secretsPrefix(env)].flatMap((prefix) =>
      namesIn(known, prefix)
        .filter((name) => settingOf(name) === settingOf(given))
        .map((name) => prefix + name),
    );
    if (keys.length === 0) expected.refusals.push("a deleted name is absent");
    for (const key of keys) write(at, key, undefined);
  }
}

function importFile(at: Case, operation: Import): void {
  const { prefix, file, exclude = [], overwrite = [] } = operation;
  const { env } = partsOf(prefix);
  const { expected } = at;
  if (!mayRead(at.state, at.user, prefix)) expected.denials.push("the user may not read it");
  const matches = (each: string, name: string): boolean =>
    each.endsWith("*")
      ? settingOf(name).startsWith(settingOf(each.slice(0, -1))) && !overwrite.includes(name)
      : settingOf(each) === settingOf(name);
  if (exclude.some((each) => !Object.keys(file).some((name) => matches(each, name))))
    expected.doubts.push("an exclusion matches nothing");
  for (const [name, value] of Object.entries(file)) {
    if (exclude.some((each) => matches(each, name))) continue;
    const isPassword = looksSecret(name) && !isBlank(at.known.get(prefix + name) ?? "null");
    const isSetting =
      !isSecretKey(prefix) &&
      operation.secret?.includes(name) !== true &&
      !isSecretIn(at.known, env ?? "", name);
    if (isPassword && isSetting && isBlank(value) && operation.notSecret?.includes(name) !== true)
      continue;
    if (isSecretKey(prefix)) write(at, prefix + name, withSchemaType(at.known, env!, name, value));
    else if (env !== undefined) {
      writeTo(at, { env, name, value, isNamed: overwrite.includes(name) }, operation);
    } else {
      writeSetting(at, prefix + name, value, operation);
      if (isSecretAnywhere(at.known, name) || operation.secret?.includes(name) === true) {
        const reasons = expected.writes.has(prefix + name) ? expected.refusals : expected.doubts;
        (isBlank(value) ? expected.doubts : reasons).push("a shared prefix gets a secret");
      }
    }
  }
}

/** The keys that a scenario starts with are written one after another. */
const ageOf = (state: State, key: string): number =>
  -(changedAt(state, key) || Object.keys(start.keys).indexOf(key) / 100);

function promote(at: Case, operation: Promote): void {
  const { from, to, names } = operation;
  const { state, known, expected } = at;
  expected.env = to;
  expected.named = names;
  if (![from, to].every((env) => mayRead(state, at.user, ownPrefix(env)))) {
    expected.refusals.push("the user may not read it");
  }
  if (namesIn(known, ownPrefix(from)).length === 0) expected.doubts.push("the source is empty");
  const isOrdinary = (name: string): boolean =>
    (!looksSecret(name) ||
      [from, to].every((env) => isBlank(effectiveValue(known, env, name) ?? "null"))) &&
    ![from, to].some((env) => isSecretIn(known, env, name)) &&
    settingOf(name) !== start.differ;
  const bulk = operation.all === true ? namesIn(known, ownPrefix(from)).filter(isOrdinary) : [];
  for (const name of new Set([...names, ...bulk])) {
    const source = effectiveKeys(known, from).get(settingOf(name))?.[0];
    const target = effectiveKeys(known, to).get(settingOf(name))?.[0];
    if (source === undefined) {
      const isOwn = target !== undefined && !target.startsWith(sharedPrefix);
      if (isOwn && isSecretKey(target) && !mayRead(state, at.user, secretsPrefix(from)))
        expected.refusals.push("the source may have the secret");
      else if (isOwn && operation.delete === true) write(at, target, undefined);
      else expected.refusals.push("the source lacks a name");
      continue;
    }
    const value = known.get(source)!;
    if (partsOf(source).name !== name) expected.doubts.push("the source has another spelling");
    if (target !== undefined && known.get(target) === value) continue;
    if (!names.includes(name) && target !== undefined) {
      const isNewer = ageOf(state, target) < ageOf(state, source);
      const reasons = target.startsWith(sharedPrefix) ? expected.doubts : expected.refusals;
      if (isNewer) reasons.push("the target is newer");
    }
    // What is a secret in the source becomes one in the target.
    const answers = isSecretKey(source) ? { secret: [name] } : operation;
    if (isSecretKey(source) && (operation.notSecret ?? isBlank(value))) {
      expected.doubts.push("a secret is promoted as none");
    }
    // The target keeps its spelling, also one that it inherits.
    const spelling = partsOf(target ?? source).name;
    writeTo(at, { env: to, name: spelling, value, isNamed: true }, answers);
  }
}

function approve(at: Case, request: OpenRequest, answers: Answers): void {
  const { state, expected } = at;
  expected.named = request.named;
  expected.env = request.env;
  expected.remembered = request.remembered;
  for (const [key, value] of request.writes) {
    const { name, env } = partsOf(key);
    if (changedAt(state, key) > request.revision) expected.refusals.push("a key has changed since");
    if (value === undefined || env === undefined) write(at, key, value);
    else if (isSecretIn(at.known, env, name)) expected.refusals.push("a request has a secret");
    else writeSetting(at, key, value, answers);
  }
}

type RequestStep = Operation & { kind: "approve" | "reject" | "canary" | "stop canary" };

/** Returns false if there is no such request, or nothing that the step could do with it. */
function takeRequest(at: Case, operation: RequestStep): boolean {
  const { state, user, expected } = at;
  const request = fromEnd(state.requests, operation.back);
  if (request === undefined) return false;
  expected.request = request;
  if (!hasRole(state, user, request.env, "releaser")) expected.denials.push("no releaser");
  if (operation.kind === "reject") return true;
  if (operation.kind === "stop canary") return canaryOf(state, request) !== undefined;
  approve(at, request, operation);
  if (operation.kind === "approve") {
    judgeByCanaries(at, request);
    return true;
  }
  expected.machine = firstMachineOf(state, request.env);
  const isRead = [...request.writes.keys()].some((key) => partsOf(key).prefix !== "");
  return expected.machine !== undefined && isRead;
}

/** An undo is never blocked. It needs only the history, and the right to write what the user can see. */
function restore(at: Case, revision: number, keys: readonly string[]): void {
  const { state, user, expected } = at;
  const { before, rolesBefore } = state.commits.find((commit) => commit.revision === revision)!;
  expected.revision = revision;
  if (revision <= state.compactedAt) expected.doubts.push("the history is compacted");
  const readable = keys.filter((key) => mayRead(state, user, key));
  if (readable.length < keys.length || keys.length === 0) expected.doubts.push("keys are left out");
  for (const key of readable) write(at, key, before.get(key));
  if (!readable.includes(definitionKey)) return;
  const now = environmentsOf(state.keys);
  const lost = [...rolesBefore].filter((role) => !now.includes(role.split(" ")[1]!));
  expected.roles = new Set([...state.roles, ...lost]);
}

function define(at: Case, environments: readonly string[]): void {
  const { state, expected } = at;
  const isDeleted = environments.length === 0;
  write(at, definitionKey, isDeleted ? undefined : JSON.stringify(environments));
  if (at.user !== "root") expected.denials.push("only root defines");
  for (const env of environmentsOf(state.keys).filter((name) => !environments.includes(name))) {
    if (formatsOf(state, env).length > 1) expected.refusals.push("machines run in a removed one");
    if (isDeleted) write(at, schemaKey(env), undefined);
    else if (state.keys.has(schemaKey(env))) expected.warnings.push("a schema is dropped");
    expected.doubts.push("an environment is removed");
  }
}

function isMistake(keys: Keys, { env, mistake }: Operation & { kind: "misdefine" }): boolean {
  const environments = environmentsOf(keys);
  const exists = environments.includes(env);
  const hasOther = environments.some((other) => other !== env);
  const hasSecrets = namesIn(keys, secretsPrefix(env)).length > 0;
  if (mistake === "nested") return exists && environments.includes("prod");
  if (mistake === "shared secrets") return exists && hasOther;
  return hasSecrets && (mistake === "left secrets" ? hasOther : exists);
}

function changeRole({ state, user, expected }: Case, { kind, to, env, role }: RoleChange): void {
  if (user !== "root") expected.denials.push("only root grants");
  const roles = new Set(state.roles);
  if (kind === "grant") roles.add(roleOf(to, env, role));
  else if (!roles.delete(roleOf(to, env, role))) expected.doubts.push("the user lacks the role");
  else if (to === "machine" && role === "machine" && formatsOf(state, env).length > 1) {
    expected.warnings.push("running machines lose their role");
  }
  expected.roles = roles;
}

/** Returns false if the operation has no subject, such as an approval without an open request. */
function intend(at: Case, operation: Operation): boolean {
  const { state, expected } = at;
  const exist = (...names: (string | undefined)[]): boolean =>
    state.keys.has(definitionKey) &&
    names.every((env) => env === undefined || environmentsOf(state.keys).includes(env));
  switch (operation.kind) {
    case "apply":
      apply(at, operation);
      return exist(operation.env);
    case "set": {
      const names = [...Object.keys(operation.values), ...(operation.deleted ?? [])];
      setValues(at, operation);
      return (
        exist(operation.env) &&
        names.length > 0 &&
        new Set(names.map(settingOf)).size === names.length
      );
    }
    case "import":
      importFile(at, operation);
      return exist(partsOf(operation.prefix).env) && Object.keys(operation.file).length > 0;
    case "promote":
      promote(at, operation);
      if (operation.names.length === 0 && operation.delete === true) return false;
      return exist(operation.from, operation.to) && (operation.all ?? operation.names.length > 0);
    case "approve":
    case "reject":
    case "canary":
    case "stop canary":
      return takeRequest(at, operation) && exist(expected.request!.env);
    case "undo": {
      const commit = fromEnd(state.commits, operation.back);
      if (commit === undefined) return false;
      const keys = commit.keys.filter((key) => operation.exclude?.includes(key) !== true);
      if (operation.exclude?.some((key) => !commit.keys.includes(key))) return false;
      restore(at, commit.revision, keys);
      if (!commit.keys.some((key) => mayRead(state, at.user, key)))
        expected.refusals.push("the user may read none of its keys");
      return commit.keys.every((key) => changedAt(state, key) === commit.revision);
    }
    case "revert": {
      const revision = changedAt(state, operation.key);
      if (revision > 0) restore(at, revision, [operation.key]);
      return revision > 0;
    }
    case "undelete": {
      const revision = changedAt(state, operation.key);
      if (revision === 0 || state.keys.has(operation.key)) return false;
      restore(at, revision, [operation.key]);
      const { keys } = state.commits.find((commit) => commit.revision === revision)!;
      if (keys.length > 1) expected.doubts.push("the deletion may be a part of a move");
      return true;
    }
    case "define":
      define(at, operation.environments);
      return exist() && expected.writes.size > 0;
    case "misdefine":
      expected.refusals.push(`an environment gets the mistake "${operation.mistake}"`);
      return exist() && isMistake(state.keys, operation);
    case "grant":
    case "revoke":
      changeRole(at, operation);
      return exist(operation.env);
  }
}

function caseOf(state: State, action: Action): Case {
  const user = action.user ?? "root";
  const named = "overwrite" in action.do ? (action.do.overwrite ?? []) : [];
  const reasons = { refusals: [], denials: [], doubts: [], warnings: [] };
  const expected = { writes: new Map(), ...reasons, named, roles: state.roles };
  return { state, user, known: readableBy(state, user), expected };
}

/** Returns undefined if the action has no subject in this state. */
export function expectationOf(state: State, action: Action): Expectation | undefined {
  const at = caseOf(state, action);
  if (!intend(at, action.do)) return undefined;
  judge(at, action);
  return at.expected;
}

/** A plan that is run later writes what it showed, or nothing. It overwrites nothing that it did not show. */
export function expectationOfStale(
  state: State,
  action: Action,
  planned: { readonly expected: Expectation; readonly keys: Keys },
): Expectation {
  const { writes, refusals, denials } = planned.expected;
  const expected = {
    ...planned.expected,
    refusals: [...refusals],
    denials: denials.filter((denial) => !denial.startsWith("no r")),
    doubts: ["something has happened since the plan"],
    roles: state.roles,
  };
  for (const [key, value] of writes) {
    const now = state.keys.get(key);
    if (now !== planned.keys.get(key) && now !== value) expected.refusals.push("a key has changed");
  }
  judge({ ...caseOf(state, action), expected }, action);
  return expected;
}
