// The users, and the requests that each of them makes: every method, and every operation with each
// option that needs a permission, at each position in a transaction.
import type { Call } from "./caller.ts";

export interface Question {
  readonly name: string;
  readonly call: Call;
  /** Root makes these calls before anybody asks. */
  readonly before?: readonly Call[];
  /** Root makes these calls after each user who was permitted, so that the next finds the same state. */
  readonly undo?: readonly Call[];
}

/** `begin-end` is a range, in which `*` stands for a zero byte. */
function rangeOf(text: string): { key: string; range_end: string } {
  const [key = "", end = ""] = text.replaceAll("*", "\0").split("-");
  return { key: btoa(key), range_end: btoa(end) };
}

const grant = (name: string, permType: string, range: string): Call => [
  "RoleGrantPermission",
  { name, perm: { permType, ...rangeOf(range) } },
];

const roles: Readonly<Record<string, readonly string[]>> = {
  read: ["READ a-e"],
  write: ["WRITE a-e"],
  key: ["READWRITE b"],
  mixed: ["READ a-c", "WRITE b-d", "READWRITE d-e"],
  open: ["READWRITE c-*"],
  all: ["READWRITE *-*"],
  root: [],
};

/** Each user's roles, in the order in which they ask. The password is the name. */
export const users: Readonly<Record<string, readonly string[]>> = {
  deleted: ["all"],
  roleless: [],
  reader: ["read"],
  writer: ["write"],
  both: ["read", "write"],
  key: ["key"],
  mixed: ["mixed"],
  open: ["open"],
  all: ["all"],
  admin: ["root"],
};

/** The keys of each lease. No other request names them, until ranges are deleted. */
const leases: Readonly<Record<number, readonly string[]>> = {
  1: [],
  2: ["b1"],
  3: ["b2", "c2"],
  4: ["c3", "z3"],
};
const lockLease = 5;
const unknownLease = 6;

const grantLease = (ID: number): Call[] => [
  ["LeaseGrant", { ID, TTL: 36_000 }],
  ...(leases[ID] ?? []).map((key): Call => ["Put", { key: btoa(key), lease: ID }]),
];

export const setUp: readonly Call[] = [
  ...Object.entries(roles).flatMap(([name, grants]): Call[] => [
    ["RoleAdd", { name }],
    ...grants.map((text) => grant(name, text.split(" ")[0]!, text.split(" ")[1]!)),
  ]),
  ...Object.entries({ ...users, root: ["root"] }).flatMap(([user, held]): Call[] => [
    ["UserAdd", { name: user, password: user }],
    ...held.map((role): Call => ["UserGrantRole", { user, role }]),
  ]),
  ...[1, 2, 3, 4, lockLease].flatMap(grantLease),
  ...["b", "c"].map((key): Call => ["Put", { key: btoa(key) }]),
  ["AuthEnable", {}],
];

const ranges = ["b", "c", "e", "a-c", "b-c", "b-e", "b-e*", "c-*", "*-*", "d-b"];
/** For these, some user may read the first key but not all, and another may write it but not all. */
const someRanges = ["b", "b-d", "c-*"];

/** It needs no permission, and makes the transaction around it go through the log. */
const nothing = { request_txn: {} };
const positions: Readonly<Record<string, (operation: object) => object>> = {
  success: (operation) => ({ success: [operation] }),
  failure: (operation) => ({ failure: [operation] }),
  "success, second": (operation) => ({ success: [nothing, operation] }),
  "failure, second": (operation) => ({ failure: [nothing, operation] }),
  "success of success": (operation) => ({ success: [{ request_txn: { success: [operation] } }] }),
  "failure of failure": (operation) => ({ failure: [{ request_txn: { failure: [operation] } }] }),
};

const inTransactions = (name: string, operation: object, undo: Call[] = []): Question[] =>
  Object.entries(positions).map(([position, place]) => ({
    name: `${name} in ${position}`,
    call: ["Txn", place(operation)],
    undo: position.includes("success") ? undo : [],
  }));

const question = (method: string, request: object = {}, detail = ""): Question => ({
  name: `${method} ${detail}`.trim(),
  call: [method, request],
});

function* reads(): Generator<Question> {
  for (const text of ranges) {
    const range = rangeOf(text);
    yield question("Range", range, text);
    yield question("Watch", { create_request: range }, text);
    yield question("Txn", { compare: [range] }, `compare ${text}`);
  }
  for (const text of someRanges) {
    const range = rangeOf(text);
    yield question("RangeStream", range, text);
    for (const option of ["serializable", "count_only", "keys_only"]) {
      yield question("Range", { ...range, [option]: true }, `${text} ${option}`);
    }
    const success = [{ request_range: { ...range, serializable: true } }];
    yield question("Txn", { success }, `Range ${text} serializable`);
    yield question("Txn", { compare: [rangeOf("b"), range] }, `second compare ${text}`);
    yield question("Txn", { compare: [range], success: [nothing] }, `logged compare ${text}`);
    yield* inTransactions(`Range ${text}`, { request_range: range });
  }
  yield* inTransactions("compare b-d", { request_txn: { compare: [rangeOf("b-d")] } });
}

function* puts(): Generator<Question> {
  const key = btoa("c");
  for (const other of ["a", "b", "d", "e"]) yield question("Put", { key: btoa(other) }, other);
  const options = [
    {},
    { prev_kv: true },
    { ignore_value: true },
    { ignore_lease: true },
    ...[3, 4].map((lease) => ({ lease })),
  ];
  for (const option of options) {
    const detail = `c ${Object.entries(option).flat().join(" ")}`.trim();
    const undo: Call[] = "lease" in option ? [["Put", { key }]] : [];
    yield { ...question("Put", { key, ...option }, detail), undo };
    yield* inTransactions(`Put ${detail}`, { request_put: { key, ...option } }, undo);
  }
}

function* leaseCalls(): Generator<Question> {
  yield question("LeaseGrant", { TTL: 36_000 });
  yield question("LeaseLeases");
  for (const ID of [1, 2, 3, 4, unknownLease]) {
    yield question("LeaseTimeToLive", { ID }, `${ID}`);
    yield question("LeaseTimeToLive", { ID, keys: true }, `${ID} keys`);
    yield question("LeaseKeepAlive", { ID }, `${ID}`);
    yield { ...question("LeaseRevoke", { ID }, `${ID}`), undo: grantLease(ID) };
  }
}

/** All use one lease, so nobody waits for another. */
function* coordination(): Generator<Question> {
  const request = { name: btoa("c"), lease: lockLease };
  const key = btoa(`c/${lockLease}`);
  yield question("Lock", request);
  yield question("Campaign", request);
  yield question("Leader", { name: request.name });
  yield question("Observe", { name: request.name });
  const leader = { ...request, key, rev: 1 };
  yield question("Proclaim", { leader });
  yield question("Resign", { leader });
  yield question("Unlock", { key });
}

function* deletions(): Generator<Question> {
  for (const prev_kv of [false, true]) {
    const suffix = prev_kv ? " prev_kv" : "";
    for (const text of ranges) {
      yield question("DeleteRange", { ...rangeOf(text), prev_kv }, text + suffix);
    }
    for (const text of someRanges) {
      const request_delete_range = { ...rangeOf(text), prev_kv };
      yield* inTransactions(`DeleteRange ${text}${suffix}`, { request_delete_range });
    }
  }
}

/** The administrator asks last. It would get an error if a refused call had made the change before. */
function* administration(peerURLs: readonly string[]): Generator<Question> {
  const plain = ["Status", "Hash", "HashKV", "Snapshot", "Defragment", "MemberList", "Alarm"];
  for (const method of [...plain, "AuthStatus", "UserList", "RoleList"]) yield question(method);
  yield question("Alarm", { action: "DEACTIVATE", alarm: "NOSPACE" }, "deactivate");
  yield question("Compact", { revision: 2 });
  yield question("MoveLeader", { targetID: 1 });
  yield question("Downgrade", { action: "VALIDATE", version: "3.1" });
  yield question("MemberAdd", { peerURLs, isLearner: true });
  yield question("MemberUpdate", { ID: 1, peerURLs });
  yield question("MemberRemove", { ID: 1 });
  yield question("MemberPromote", { ID: 1 });
  for (const name of ["reader", "root"]) yield question("UserGet", { name }, name);
  for (const role of ["read", "root"]) yield question("RoleGet", { role }, role);
  yield question("Authenticate", { name: "reader", password: "reader" });
  yield question("Authenticate", { name: "reader", password: "writer" }, "wrong password");
  yield question("UserAdd", { name: "new", password: "new" });
  yield question("UserChangePassword", { name: "new", password: "other" });
  yield question("RoleAdd", { name: "new" });
  yield question(...grant("new", "READ", "a"));
  yield question("UserGrantRole", { user: "new", role: "new" });
  yield question("UserRevokeRole", { name: "new", role: "new" });
  yield question("RoleRevokePermission", { role: "new", key: btoa("a") });
  yield question("RoleDelete", { role: "new" });
  yield question("UserDelete", { name: "new" });
  yield question("AuthEnable");
}

/** Each change must hold for the very next call, with the tokens from before it. */
function* changes(): Generator<Question> {
  const all: Record<string, Call> = {
    "a grant": grant("key", "READWRITE", "c"),
    "a narrower grant": grant("open", "READ", "c-*"),
    "a revoked grant": ["RoleRevokePermission", { role: "mixed", ...rangeOf("b-d") }],
    "a new role": ["UserGrantRole", { user: "roleless", role: "write" }],
    "a revoked role": ["UserRevokeRole", { name: "both", role: "write" }],
    "a deleted role": ["RoleDelete", { role: "read" }],
    "a role of the same name": ["RoleAdd", { name: "read" }],
    "a new password": ["UserChangePassword", { name: "all", password: "other" }],
  };
  for (const [name, change] of Object.entries(all)) {
    yield { ...question("Range", rangeOf("c"), `c after ${name}`), before: [change] };
    yield question("Put", { key: btoa("c") }, `c after ${name}`);
  }
  yield question("AuthDisable");
  yield question("Put", { key: btoa("c") }, "c without auth");
}

/** With the server's own peer URLs, no member is ever added. */
export const questionsFor = (peerURLs: readonly string[]): Question[] => [
  ...reads(),
  ...puts(),
  ...leaseCalls(),
  ...coordination(),
  ...deletions(),
  ...administration(peerURLs),
  ...changes(),
];
