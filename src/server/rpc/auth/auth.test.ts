import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { createHash } from "node:crypto";
import { encodeUtf8, latin1FromBytes, ownBytes } from "../../../base/index.ts";
import { SimpleTokens } from "../../../core/auth/index.ts";
import { EtcdError, errors } from "../../../core/errors/index.ts";
import {
  AlarmAction,
  decodeAuthenticateResponse,
  decodeWatchResponse,
  encodeAlarmRequest,
  encodeAuthenticateRequest,
  encodeAuthRoleAddRequest,
  encodeAuthRoleDeleteRequest,
  encodeAuthRoleGrantPermissionRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeAuthUserGrantRoleRequest,
  encodeCompactionRequest,
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeLeaseTimeToLiveRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  encodeWatchRequest,
  makeAlarmRequest,
  makeAuthenticateRequest,
  makeAuthRoleAddRequest,
  makeAuthRoleGrantPermissionRequest,
  makeAuthUserAddRequest,
  makeAuthUserChangePasswordRequest,
  makeAuthUserGrantRoleRequest,
  makeCompactionRequest,
  makeLeaseGrantRequest,
  makeLeaseKeepAliveRequest,
  makeLeaseTimeToLiveRequest,
  makePermission,
  makePutRequest,
  makeRangeRequest,
  makeRequestOp,
  makeTxnRequest,
  makeUserAddOptions,
  makeWatchCreateRequest,
  makeWatchRequest,
  PermissionType,
  type PutRequest,
  SortTarget,
  type TxnRequest,
} from "../../../core/proto/index.ts";
import { ByteAccount } from "../../../io/byte-account/index.ts";
import { LoginQueue } from "../../extensions/load/index.ts";
import { leadingServer, type TestServer } from "../../member/member.fixture.ts";
import type { Services } from "../index.ts";
import { testServices } from "../services.fixture.ts";
import { FakeCallEnd, invoke } from "../call.fixture.ts";
import { PlainPasswords } from "./passwords.fixture.ts";

const noBytes = new Uint8Array(0);
const bytes = encodeUtf8;

class OneCall extends FakeCallEnd {
  readonly path: string;
  readonly metadata: { get(name: string): string | undefined };
  readonly peer: { address: string; commonName: string | undefined };
  readonly messages: Uint8Array[] = [];
  bufferedBytes = 0;
  isPaused = false;
  takesMore = true;
  onDrain: (() => void) | undefined;

  constructor(path: string, fields: Readonly<Record<string, string>>, commonName?: string) {
    super();
    this.path = path;
    this.metadata = { get: (name) => fields[name] };
    this.peer = { address: "", commonName };
  }
  reply(message: Uint8Array): void {
    this.messages.push(ownBytes(message));
    this.end({ code: 0, message: "ok" });
  }
  send(message: Uint8Array): boolean {
    this.messages.push(ownBytes(message));
    return this.takesMore;
  }
  pause(): void {
    this.isPaused = true;
  }
  resume(): void {
    this.isPaused = false;
  }
}

let test_: TestServer;
let all: Services;
let passwords: PlainPasswords;
let rootToken = "";
let aliceToken = "";

type Who = Readonly<Record<string, string>>;
const nobody: Who = {};
const root = (): Who => ({ token: rootToken });
const alice = (): Who => ({ token: aliceToken });

function begin(path: string, request: Uint8Array, who: Who, commonName?: string): OneCall {
  const call = new OneCall(path, who, commonName);
  const handler = all.methods.get(path)!;
  invoke(handler, call, request);
  return call;
}

/** Makes a call and returns its status message, or "ok" for an open stream that has sent a response. */
function ask(path: string, request: Uint8Array, who: Who, commonName?: string): string {
  const call = begin(path, request, who, commonName);
  test_.clock.settle();
  if (call.status === undefined && call.messages.length > 0) return "ok";
  return (call.status?.message ?? "nothing").replace(/^etcdserver: /, "");
}

const auth = (method: string, request: Uint8Array, who: Who = nobody): void =>
  assert.equal(ask(`/etcdserverpb.Auth/${method}`, request, who), "ok", method);

function login(name: string, password: string): string {
  const request = encodeAuthenticateRequest(makeAuthenticateRequest({ name, password }));
  const call = begin("/etcdserverpb.Auth/Authenticate", request, nobody);
  test_.clock.settle();
  return call.status?.code === 0
    ? decodeAuthenticateResponse(call.messages[0]!).token
    : (call.status?.message ?? "nothing");
}

const put = (fields: Partial<PutRequest>): Uint8Array =>
  encodePutRequest(makePutRequest({ value: bytes("v"), ...fields }));
const kv = (method: string): string => `/etcdserverpb.KV/${method}`;
const denied = "permission denied";
const empty = "user name is empty";

/** alice may write "w" and read ["r", "s"). */
beforeEach(() => {
  passwords = new PlainPasswords();
  let now = (): number => 0;
  const tokens = new SimpleTokens({ ttlMs: 300_000, nowMs: () => now() });
  const fingerprint = (): string => "0123456789ab";
  test_ = leadingServer(
    { clientCertAuth: true },
    { credentials: { tokens, passwords, fingerprint } },
  );
  now = () => test_.clock.nowMs();
  all = testServices(test_, {
    maxTxnOps: 128,
    maxRequestBytes: 4096,
    sha256: () => createHash("sha256"),
  });
  for (const name of ["root", "alice"]) {
    auth("UserAdd", encodeAuthUserAddRequest(makeAuthUserAddRequest({ name, password: name })));
    auth("RoleAdd", encodeAuthRoleAddRequest(makeAuthRoleAddRequest({ name })));
    const grant = makeAuthUserGrantRoleRequest({ user: name, role: name });
    auth("UserGrantRole", encodeAuthUserGrantRoleRequest(grant));
  }
  for (const perm of [
    makePermission({ permType: PermissionType.WRITE, key: bytes("w") }),
    makePermission({ permType: PermissionType.READ, key: bytes("r"), rangeEnd: bytes("s") }),
  ]) {
    const request = makeAuthRoleGrantPermissionRequest({ name: "alice", perm });
    auth("RoleGrantPermission", encodeAuthRoleGrantPermissionRequest(request));
  }
  auth("AuthEnable", noBytes);
  rootToken = login("root", "root");
  aliceToken = login("alice", "alice");
});

const range = (key: string, rangeEnd = ""): Uint8Array =>
  encodeRangeRequest(makeRangeRequest({ key: bytes(key), rangeEnd: bytes(rangeEnd) }));

test("a token is accepted in token or authorization, with or without Bearer", () => {
  assert.match(aliceToken, /^[a-zA-Z]{16}\.\d+$/);
  for (const who of [
    { token: aliceToken },
    { authorization: aliceToken },
    { authorization: `Bearer ${aliceToken}` },
    { token: aliceToken, authorization: "nonsense" },
  ]) {
    assert.equal(ask(kv("Range"), range("r"), who), "ok");
    assert.equal(ask(kv("Range"), range("w"), who), denied);
  }
  for (const token of ["", "nonsense", `bearer ${aliceToken}`, `x${aliceToken}`]) {
    assert.equal(ask(kv("Range"), range("r"), { token }), "invalid auth token", token);
  }
  assert.equal(ask(kv("Range"), range("r"), nobody), empty);
});

test("a wrong password, an unknown user and a user without a password each cost one comparison", () => {
  const options = makeUserAddOptions({ noPassword: true });
  const bare = makeAuthUserAddRequest({ name: "bare", options, password: "planted" });
  auth("UserAdd", encodeAuthUserAddRequest(bare), root());
  passwords.verified.length = 0;
  const failed = "etcdserver: authentication failed, invalid user ID or password";
  assert.equal(login("alice", "x"), failed);
  assert.equal(login("mallory", "x"), failed);
  assert.equal(login("bare", "planted"), errors.noPasswordUser().message);
  assert.deepEqual(passwords.verified, ["$ecila", undefined, undefined]);
});

test("a login fails if the password changes during the comparison", () => {
  passwords.completesAtOnce = false;
  const request = makeAuthenticateRequest({ name: "alice", password: "alice" });
  const path = "/etcdserverpb.Auth/Authenticate";
  const call = begin(path, encodeAuthenticateRequest(request), nobody);
  test_.clock.settle();
  const change = makeAuthUserChangePasswordRequest({ name: "alice", password: "new" });
  auth("UserChangePassword", encodeAuthUserChangePasswordRequest(change), root());
  passwords.asked.shift()!();
  test_.clock.settle();
  assert.equal(call.ended, false, "it is compared again with what holds now");
  passwords.asked.shift()!();
  test_.clock.settle();
  assert.match(call.status!.message, /authentication failed/);
});

test("a login has priority only if it carries a valid token of the same user", (context) => {
  const asked = context.mock.method(LoginQueue.prototype, "acquire").mock;
  const request = encodeAuthenticateRequest({ name: "alice", password: "alice" });
  for (const who of [nobody, root(), { token: "forged.1" }, alice()])
    ask("/etcdserverpb.Auth/Authenticate", request, who, "alice");
  const firsts = asked.calls.map((call) => call.arguments[1]?.isLoggedIn);
  assert.deepEqual(firsts, [false, false, false, true]);
});

test("passwords appear neither in Raft entries nor in log lines", () => {
  const { wal, lines } = test_;
  const written: string[] = [];
  const save = wal.save.bind(wal);
  wal.save = (state, entries, done) => {
    written.push(...entries.map(({ data }) => latin1FromBytes(data)));
    save(state, entries, done);
  };
  const user = { name: "bob", password: "planted" };
  auth("UserAdd", encodeAuthUserAddRequest(makeAuthUserAddRequest(user)), root());
  const options = makeUserAddOptions({ noPassword: true });
  const bare = makeAuthUserAddRequest({ ...user, name: "bare", options });
  auth("UserAdd", encodeAuthUserAddRequest(bare), root());
  const change = makeAuthUserChangePasswordRequest({ name: "alice", password: "planted" });
  auth("UserChangePassword", encodeAuthUserChangePasswordRequest(change), root());
  const token = login("alice", "planted");
  assert.ok(written.some((entry) => entry.includes(token.split(".")[0]!)));
  assert.equal(written.filter((entry) => entry.includes("planted")).length, 0);
  assert.doesNotMatch(JSON.stringify(lines), /planted|detnalp/);
});

test("an unknown token is rejected at once if its index is far ahead, and otherwise after a wait", () => {
  const { appliedIndex } = test_.server.loop;
  for (const index of ["18446744073709551615", String(appliedIndex + 5001)]) {
    const call = begin(kv("Put"), put({ key: bytes("w") }), { token: `abcdefghijklmnop.${index}` });
    assert.match(call.status!.message, /invalid auth token/, index);
  }
  const near = { token: `abcdefghijklmnop.${appliedIndex + 5}` };
  for (const method of ["Put", "RangeStream"]) {
    const call = begin(kv(method), range("w"), near);
    assert.equal(call.ended, false);
    test_.clock.advance(2000);
    assert.match(call.status!.message, /invalid auth token/);
  }
});

test("unary and streaming calls wait for the entry that their token names", () => {
  const { loop } = test_.server;
  // The token names the entry before its own, which may be the last one applied here.
  const token = `abcdefghijklmnop.${loop.appliedIndex}`;
  const unary = begin(kv("Range"), range("r"), { token });
  const stream = begin(kv("RangeStream"), range("r"), { token });
  assert.equal(stream.isPaused, true);
  test_.server.auth.authenticate("alice", "abcdefghijklmnop", loop.appliedIndex);
  assert.equal(ask(kv("Put"), put({ key: bytes("w") }), root()), "ok");
  test_.clock.advance(20);
  assert.deepEqual([unary.status?.message, stream.messages.length], ["ok", 1]);
  assert.equal(stream.isPaused, false);
});

test("a verified certificate's common name is the user, unless there is a token or a gateway", () => {
  const read = (who: Who, name: string | undefined): string =>
    ask(kv("Range"), range("r"), who, name);
  assert.equal(read(nobody, "alice"), "ok");
  assert.equal(ask(kv("Range"), range("w"), nobody, "alice"), denied);
  assert.equal(read(nobody, "mallory"), denied);
  assert.equal(read(nobody, ""), denied);
  assert.equal(read({ "grpcgateway-accept": "*/*" }, "root"), empty);
  assert.equal(read({ token: "nonsense" }, "root"), "invalid auth token");
  assert.equal(ask(kv("Compact"), noBytes, alice(), "root"), denied);
});

test("a certificate without a name gives an authenticated user without roles", () => {
  const as = (path: string, request: Uint8Array = noBytes): string =>
    ask(path, request, nobody, "");
  const grant = encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID: 9n, TTL: 60 }));
  for (const path of ["Cluster/MemberList", "Maintenance/Status", "Maintenance/Alarm"]) {
    assert.equal(as(`/etcdserverpb.${path}`), "ok", path);
  }
  assert.equal(as("/etcdserverpb.Lease/LeaseGrant", grant), "ok");
  assert.equal(as(kv("Range"), range("r")), denied);
  assert.equal(as(kv("Compact")), empty);
});

test("a token with a future auth revision cannot read, but can write as in etcd", () => {
  const { auth: store } = test_.server;
  const infoOf = store.tokens.infoOf.bind(store.tokens);
  store.tokens.infoOf = (token, revision) => infoOf(token, revision + 1);
  const read = makeRequestOp({
    request: { case: "requestRange", value: makeRangeRequest({ key: bytes("r") }) },
  });
  const txn = encodeTxnRequest(makeTxnRequest({ success: [read] }));
  const old = "revision of auth store is old";
  for (const who of [root(), alice()]) {
    assert.equal(ask(kv("Range"), range("r"), who), old);
    assert.equal(ask(kv("RangeStream"), range("r"), who), old);
    assert.equal(ask(kv("Txn"), txn, who), old);
    assert.equal(ask(kv("Put"), put({ key: bytes("w") }), who), "ok");
  }
  assert.equal(ask(kv("Range"), range("w"), alice()), denied);
});

// Security advisories -----------------------------------------------------------------------------

const leaseOf = (ID: bigint, ...keys: string[]): void => {
  const grant = encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID, TTL: 60 }));
  assert.equal(ask("/etcdserverpb.Lease/LeaseGrant", grant, root()), "ok");
  for (const key of keys) {
    assert.equal(ask(kv("Put"), put({ key: bytes(key), lease: ID }), root()), "ok");
  }
};

test("CVE-2023-32082: listing a lease's keys needs read permission for all of them", () => {
  leaseOf(7n, "r", "secret");
  const path = "/etcdserverpb.Lease/LeaseTimeToLive";
  const show = (keys: boolean): Uint8Array =>
    encodeLeaseTimeToLiveRequest(makeLeaseTimeToLiveRequest({ ID: 7n, keys }));
  assert.equal(ask(path, show(true), alice()), denied);
  assert.equal(ask(path, show(false), alice()), "ok");
  assert.equal(ask(path, show(true), root()), "ok");
  assert.equal(ask("/etcdserverpb.Lease/LeaseLeases", noBytes, alice()), denied);
  leaseOf(8n, "r");
  const readable = encodeLeaseTimeToLiveRequest(makeLeaseTimeToLiveRequest({ ID: 8n, keys: true }));
  assert.equal(ask(path, readable, alice()), "ok");
});

test("CVE-2026-33413: cluster and lease methods need a user or an administrator", () => {
  leaseOf(7n, "secret");
  const disarm = encodeAlarmRequest(makeAlarmRequest({ action: AlarmAction.DEACTIVATE }));
  const keep = encodeLeaseKeepAliveRequest(makeLeaseKeepAliveRequest({ ID: 7n }));
  const grant = encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID: 9n, TTL: 60 }));
  const compaction = encodeCompactionRequest(makeCompactionRequest({ revision: 1 }));
  const rows: [path: string, request: Uint8Array, forNobody: string, forAlice: string][] = [
    ["Cluster/MemberList", noBytes, empty, "ok"],
    ["Maintenance/Status", noBytes, empty, "ok"],
    ["Maintenance/Alarm", noBytes, empty, "ok"],
    ["Maintenance/Alarm", disarm, empty, denied],
    ["Maintenance/Hash", noBytes, empty, denied],
    ["Maintenance/HashKV", noBytes, empty, denied],
    ["Maintenance/Snapshot", noBytes, empty, denied],
    ["Maintenance/Defragment", noBytes, empty, denied],
    ["KV/Compact", compaction, empty, denied],
    ["Lease/LeaseGrant", grant, empty, "ok"],
    ["Lease/LeaseRevoke", keep, empty, denied],
    ["Lease/LeaseKeepAlive", keep, empty, denied],
    ["Lease/LeaseTimeToLive", keep, empty, "ok"],
    ["Lease/LeaseLeases", noBytes, empty, denied],
    ["Auth/AuthStatus", noBytes, "ok", "ok"],
  ];
  for (const [path, request, forNobody, forAlice] of rows) {
    assert.equal(ask(`/etcdserverpb.${path}`, request, nobody), forNobody, `${path} as nobody`);
    assert.equal(ask(`/etcdserverpb.${path}`, request, alice()), forAlice, `${path} as alice`);
  }
});

const nested = (txn: TxnRequest, depth: number): TxnRequest =>
  depth === 0
    ? txn
    : nested(
        makeTxnRequest({
          failure: [makeRequestOp({ request: { case: "requestTxn", value: txn } })],
        }),
        depth - 1,
      );
const txnPut = (fields: Partial<PutRequest>, depth: number): Uint8Array => {
  const value = makePutRequest({ value: bytes("v"), ...fields });
  const success = [makeRequestOp({ request: { case: "requestPut", value } })];
  return encodeTxnRequest(nested(makeTxnRequest({ success }), depth));
};

test("CVE-2026-33343: nested transactions are authorized at every depth", () => {
  for (const depth of [0, 1, 2, 8]) {
    assert.equal(ask(kv("Txn"), txnPut({ key: bytes("secret") }, depth), alice()), denied);
    assert.equal(ask(kv("Txn"), txnPut({ key: bytes("w") }, depth), alice()), "ok");
  }
  assert.equal(ask(kv("Range"), range("secret"), root()), "ok");
});

test("CVE-2026-44283: a put in a transaction needs permission for prev_kv and for its lease", () => {
  leaseOf(7n, "secret");
  leaseOf(8n, "w");
  for (const depth of [0, 1]) {
    const key = bytes("w");
    assert.equal(ask(kv("Txn"), txnPut({ key, prevKv: true }, depth), alice()), denied);
    assert.equal(ask(kv("Txn"), txnPut({ key, lease: 7n }, depth), alice()), denied);
    assert.equal(ask(kv("Txn"), txnPut({ key, lease: 8n }, depth), alice()), "ok");
  }
  assert.equal(ask(kv("Put"), put({ key: bytes("w"), prevKv: true }), alice()), denied);
  assert.equal(ask(kv("Put"), put({ key: bytes("w"), lease: 7n }), alice()), denied);
});

test("CVE-2026-73499: an open-ended watch needs permission for the whole range", () => {
  const watch = (key: string, rangeEnd: Uint8Array, who: Who): string => {
    const create = makeWatchCreateRequest({ key: bytes(key), rangeEnd });
    const value = makeWatchRequest({ requestUnion: { case: "createRequest", value: create } });
    const call = begin("/etcdserverpb.Watch/Watch", encodeWatchRequest(value), who);
    return decodeWatchResponse(call.messages[0]!).cancelReason;
  };
  const reason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
  for (const end of [Uint8Array.of(0), bytes("t"), bytes("s\0")]) {
    assert.equal(watch("r", end, alice()), reason);
  }
  for (const end of [noBytes, bytes("s"), bytes("r\0")]) assert.equal(watch("r", end, alice()), "");
  assert.equal(watch("", noBytes, alice()), reason);
  assert.equal(watch("r", Uint8Array.of(0), root()), "");
  assert.match(watch("r", noBytes, nobody), /InvalidArgument.*user name is empty/);
  assert.match(watch("r", noBytes, { token: "x" }), /Unauthenticated.*invalid auth token/);
});

// Changes while a request is in flight ------------------------------------------------------------

test("a write is rejected if the auth revision changes between its proposal and its application", () => {
  const { server, clock } = test_;
  const outcomes: string[] = [];
  const info = { username: "alice", revision: server.auth.revision - 1 };
  const settle = (outcome: unknown): void => {
    outcomes.push(outcome instanceof EtcdError ? outcome.message : "ok");
  };
  server.loop.propose("upkeep", "put", put({ key: bytes("w") }), settle, info);
  clock.settle();
  assert.deepEqual(outcomes, ["etcdserver: revision of auth store is old"]);
});

test("a RangeStream fails if the auth revision changes while it is being read", () => {
  for (let key = 10; key < 40; key++) {
    assert.equal(ask(kv("Put"), put({ key: bytes(`r${key}`) }), root()), "ok");
  }
  const call = new OneCall(kv("RangeStream"), alice());
  call.takesMore = false;
  const handler = all.methods.get(call.path)!;
  assert.ok(handler.kind === "stream");
  invoke(handler, call, range("r", "s"));
  test_.clock.settle();
  assert.deepEqual([call.messages.length, call.ended], [1, false]);
  auth("RoleAdd", encodeAuthRoleAddRequest(makeAuthRoleAddRequest({ name: "new" })), root());
  call.onDrain!();
  test_.clock.settle();
  assert.match(call.status!.message, /revision of auth store is old/);
});

test("a long read is rejected if its permission was removed while it waited for memory", () => {
  const value = new Uint8Array(3000);
  for (let key = 100; key < 200; key++) {
    assert.equal(ask(kv("Put"), put({ key: bytes(`r${key}`), value }), root()), "ok");
  }
  const account = new ByteAccount({ clock: test_.clock });
  const holder = account.open({ progress: undefined, evict: () => {} });
  holder.setHandlerBytes(account.budgetBytes);
  const waits: (() => void)[] = [];
  const full = {
    fits: () => false,
    wait: (_bytes: number, go: () => void) => waits.push(go),
    setHandlerBytes: () => {},
  };
  const call = Object.assign(new OneCall(kv("Range"), alice()), { holder: full, room: 0 });
  const sorted = { key: bytes("r"), rangeEnd: bytes("s"), sortTarget: SortTarget.VALUE };
  const { methods } = testServices(test_, { account });
  invoke(methods.get(call.path)!, call, encodeRangeRequest(makeRangeRequest(sorted)));
  test_.clock.settle();
  assert.equal(waits.length, 1);
  auth("RoleDelete", encodeAuthRoleDeleteRequest({ role: "alice" }), root());
  holder.close();
  waits[0]!();
  test_.clock.settle();
  assert.deepEqual([call.status?.message, call.messages], [`etcdserver: ${denied}`, []]);
});

test("a lease that expires is revoked, whoever owns its keys", () => {
  leaseOf(7n, "secret");
  test_.clock.advance(62_000);
  assert.equal(test_.server.lessor.has(7n), false);
});

test("with auth off, a token is ignored", () => {
  auth("AuthDisable", noBytes, root());
  for (const who of [nobody, alice(), { token: "nonsense" }]) {
    assert.equal(ask(kv("Put"), put({ key: bytes("secret") }), who), "ok");
    assert.equal(ask(kv("Range"), range("secret"), who), "ok");
  }
  assert.match(login("alice", "alice"), /authentication is not enabled/);
});
