// Every route of a shared console, from its tables of calls and actions, on our server and on Go's etcd.
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { Agent } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type Etcd, op } from "../../../src/client/index.ts";
import {
  type ActionName,
  actionNames,
  callNames,
  type Calls,
} from "../../../src/centre/console/server/index.ts";
import { sampledKinds } from "../../support/bulk.ts";
import { ServerProcess } from "../../e2e/server-process.ts";
import { addTeam, makeCertificates, startSharedConsole, Visitor } from "./team.ts";
import { allOf } from "./test-console.ts";

/** It is in a key, values, a user's name and a role's name that `dev` may not see. No request contains it. */
const secret = "hush";
const closedKey = "prod/db";
const closedRequest = { id: "prod/1", digest: "", reason: "mine" };
const closedApplication = { name: "shop" };

interface Store {
  readonly revision: number;
  readonly lease: string;
  readonly member: string;
}

const selections = [{ prefix: "" }, { prefix: "prod/" }, { prefix: "dev/" }, { key: closedKey }];
const withSelections = (args: object): object[] =>
  selections.map((selection) => ({ selection, ...args }));
const promotions = [
  { source: "prod/", target: "dev/", names: ["db"] },
  { source: "dev/", target: "prod/", names: ["db"] },
];
const draft = { encoding: "text", text: "mine" };

const applicationArguments = {
  declareApplication: [
    {
      ...closedApplication,
      environments: [{ name: "prod", prefixes: ["prod/"] }],
      format: "json",
      modRevision: 0,
    },
  ],
  deleteApplication: [closedApplication],
  moveSecrets: [{ ...closedApplication, secret: "db", notSecret: "" }],
  changeMembership: [
    { ...closedApplication, verb: "grant", user: "dev", kind: "releaser", place: "prod" },
  ],
  updateRoles: [closedApplication],
  markDifference: [{ ...closedApplication, setting: "db", differs: true }],
};

/** A new action does not compile until it has arguments here. */
function actionArguments({ revision, lease, member }: Store): Record<ActionName, object[]> {
  const account = [
    {
      user: "dev",
      role: "root",
      password: "p",
      access: "read",
      covers: "prefix",
      key: "",
      from: "a",
      to: "b",
    },
  ];
  const ofMember = [{ id: member, alarm: "NOSPACE" }];
  const history = [...withSelections({ revision }), ...withSelections({ revision, isWhole: true })];
  const file = { name: "a.env", base64: btoa("db=mine") };
  return {
    put: [{ key: closedKey, ...draft, lease: "", modRevision: 1, opened: { ...draft, lease: "" } }],
    saveRows: [{ edits: [{ key: closedKey, ...draft, modRevision: 1 }] }],
    setType: [{ key: closedKey, type: "string" }],
    remove: withSelections({}),
    copy: [
      ...withSelections({ target: "dev/copy/" }),
      { selection: { prefix: "dev/" }, target: "prod/" },
    ],
    rename: withSelections({ target: "dev/moved/" }),
    importFile: [{ file, prefix: "prod/", format: "automatic" }],
    promoteKeys: [...promotions, { ...promotions[1], isRequest: true, reason: "mine" }],
    retryChange: [{ app: closedApplication.name, env: "prod" }],
    forgetMachines: [{ app: closedApplication.name, env: "prod", names: ["web"] }],
    approveRequest: [closedRequest],
    rejectRequest: [closedRequest],
    renewRequest: [closedRequest],
    withdrawRequest: [closedRequest],
    startCanary: [{ ...closedRequest, slot: "first", choice: { group: "first" }, replaces: 0 }],
    stopCanary: [{ slot: "first", replaces: 0 }],
    ...applicationArguments,
    undo: history,
    undelete: history,
    revert: withSelections({ to: revision - 1 }),
    grantLease: [{ seconds: "600" }],
    renewLease: [{ id: lease }],
    revokeLease: [{ id: lease }],
    addUser: account,
    changePassword: account,
    deleteUser: account,
    grantRole: account,
    revokeRole: account,
    addRole: account,
    deleteRole: account,
    allow: account,
    disallow: account,
    switchAuth: [{ to: "disable" }],
    addLearner: [{ peerUrl: "http://127.0.0.1:1" }],
    defragment: ofMember,
    disarm: ofMember,
    moveLeader: ofMember,
    promote: ofMember,
    removeMember: ofMember,
    recover: [{ keep: "0" }],
    snapshot: [{}],
  };
}

/** A new call does not compile until it has arguments here. */
function callArguments(store: Store): Record<keyof Calls, object[]> {
  const { revision } = store;
  const actions = actionNames.flatMap((action) =>
    actionArguments(store)[action].map((args) => ({ action, args })),
  );
  return {
    accounts: [{}],
    application: [closedApplication],
    applicationAccess: [closedApplication],
    applicationCheck: [closedApplication],
    applicationMachines: [closedApplication],
    applications: [{ text: "", start: 0 }],
    applicationSearch: [{ ...closedApplication, text: "" }],
    applicationSummaries: [{ names: [closedApplication.name] }],
    authors: [{ revisions: [revision] }],
    canaries: [{}],
    canary: [closedRequest],
    canaryHold: [{ ...closedRequest, startedAt: 1, holdMs: 0 }],
    changeAuthors: [{ changes: [{ key: closedKey, revision, digest: "" }] }],
    changeReasons: [{ changes: [{ key: closedKey, revision }] }],
    changeRequest: [closedRequest],
    changes: [...withSelections({}), ...withSelections({ onlyDeletions: true })],
    checkSyntax: [{ name: closedKey, text: "{}" }],
    cluster: [{}],
    compare: withSelections({ from: "1", to: "" }),
    compareMembers: [{}],
    convertDraft: [{ draft }],
    delivery: withSelections({ revision }),
    environments: promotions.map((each) => ({ ...each, start: 0 })),
    exportKeys: withSelections({ format: "yaml" }),
    folder: ["", "prod/"].map((prefix) => ({ prefix, revealed: [closedKey] })),
    identity: [{}],
    largest: [{}],
    lastChanges: [{ keys: [closedKey] }],
    layOut: [{ text: "{}", layout: "JSON" }],
    leases: ["", "prod/"].map((text) => ({ text, page: 0 })),
    lingering: [{}, closedRequest],
    metrics: [{}],
    moment: [{ text: "1s ago" }],
    newTicket: [{}],
    oldestVersion: [{ key: closedKey, compactedAt: revision + 1 }],
    prefixSuggestions: [{ typed: ["prod/"] }],
    preview: actions,
    previewMore: actions.map((each) => ({ ...each, start: 0, isWhole: true })),
    renderedFile: [["prod/"], ["dev/", "prod/"]].map((prefixes) => ({
      prefixes,
      format: "json",
      separator: "/",
      showsSecrets: true,
    })),
    requests: [{ list: "open" }, { list: "decided" }],
    reveal: [{ after: { key: closedKey, revision } }],
    rowDraft: [{ key: closedKey }],
    search: ["key", "value", "prefix"].map((mode) => ({ text: "pr", mode })),
    services: ["", "prod/", "dev/"].map((prefix) => ({ prefix })),
    traffic: [{ by: "all" }],
    tree: ["", "prod/"].map((prefix) => ({ prefix, separator: "/" })),
    value: [{ key: closedKey }],
    valueAsFile: [{ key: closedKey }],
    waitingRequests: [{}],
    watch: withSelections({ after: 1 }),
    whoMay: [{ access: "read", key: closedKey }],
    // These come last, because they change something.
    run: actions,
    signIn: [{ name: "dev", password: "wrong" }],
    signOut: [{}],
  };
}

/** All that the requests of one call show, with the files behind their links. It stops at the secret. */
async function shownBy(visitor: Visitor, name: string, requests: object[]): Promise<string> {
  let shown = "";
  for (const args of requests) {
    if (shown.includes(secret)) break;
    // A slow search answers several times.
    const line = JSON.stringify(
      await (name === "changes" ? allOf(visitor.lines(name, args)) : visitor.first(name, args)),
    );
    assert.doesNotMatch(line, /Invalid request/, name);
    const link = /download\/[\w-]+/.exec(line)?.[0];
    // The server breaks a download off if etcd refuses it.
    shown += line + (link && (await visitor.get(link).then(({ text }) => text, String)));
  }
  return shown;
}

/** For root, these show the secret. That proves that their arguments reach it. */
const revealing =
  "accounts application applications prefixSuggestions changeRequest changes compare delivery environments exportKeys folder leases oldestVersion preview previewMore renderedFile requests reveal rowDraft search services tree value valueAsFile watch whoMay".split(
    " ",
  );

const quickFlags = ["--unsafe-no-fsync", "--bcrypt-cost=4"];

/** Writes open and closed keys with a past, and returns each route's arguments that point at them. */
async function fill(root: Etcd) {
  const lease = await root.lease({ ttlSeconds: 600 });
  await root
    .txn()
    .then(op.put(`prod/gone-${secret}`, secret), op.put("dev/gone", "open"))
    .commit();
  const { revision } = await root
    .txn()
    .then(op.put(closedKey, secret), op.put("dev/db", "open"))
    .then(op.put(`prod/${secret}/1`, secret, { lease }))
    .then(op.delete(`prod/gone-${secret}`), op.delete("dev/gone"))
    .commit();
  const request = {
    version: 1,
    by: secret,
    time: "2027-01-01T00:00:00Z",
    reason: secret,
    changes: [],
  };
  await root.put(`_quorate/requests/${closedRequest.id}`, JSON.stringify(request));
  const environments = [{ name: secret, prefixes: ["prod/"] }];
  await root.put(
    "_quorate/applications/shop/definition",
    JSON.stringify({ version: 1, environments }),
  );
  await root.put("dev/last", "open");
  const member = (await root.cluster.members())[0]!.id.toString(16);
  const table = callArguments({ revision, lease: lease.id.toString(16), member });
  return { revision, table };
}

for (const kind of sampledKinds) {
  test(`every route of a shared console, on ${kind}`, async (t) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-console-"));
    const auditLogs = kind === "quorate" ? [join(folder.path, "audit.log")] : [];
    const flags = [...quickFlags, ...auditLogs.map((path) => `--quorate-audit-log=${path}`)];
    await using server = await ServerProcess.start({ kind, flags });
    using certificates = await makeCertificates();
    const team = { dev: { "dev/": "readwrite" }, [secret]: { "prod/": "read" } } as const;
    await using root = await addTeam({ endpoints: server.endpoint }, team);
    const { revision, table } = await fill(root);
    assert.deepEqual(Object.keys(table).toSorted(), callNames.toSorted());
    const routes = Object.entries(table);
    using shared = await startSharedConsole(server.endpoint, certificates, { auditLogs });
    const agent = new Agent({ keepAlive: true });
    const visitor = () => Object.assign(new Visitor(shared.url, certificates), { agent });

    await t.test("without a login, every call asks for one", async () => {
      const stranger = visitor();
      stranger.headers = { authorization: await root.auth.authenticate("root", "root's password") };
      for (const [name, [args]] of routes.filter(([each]) => each !== "signIn"))
        assert.equal(
          (await stranger.first(name, args, { user: "root" })).failure?.kind === "signIn",
          true,
          name,
        );
    });

    const admin = await visitor().signIn("root");
    await t.test("root sees the secret", async () => {
      for (const [name, requests] of routes.filter(([each]) => revealing.includes(each)))
        assert.ok((await shownBy(admin, name, requests)).includes(secret), name);
    });

    await t.test("a user sees and changes nothing beyond their roles", async () => {
      const closed = async () => [
        (await root.list({ prefix: "prod/" }).all()).map(({ key, modRevision }) => [
          key,
          modRevision,
        ]),
        await admin.ask("accounts"),
        await root.cluster.members(),
        (await root.get("dev/db", { revision }))?.text,
      ];
      const before = await closed();
      const dev = await visitor().signIn("dev");
      for (const name of ["metrics", "compareMembers", "authors", "largest"] as const)
        assert.ok((await dev.first(name, table[name][0])).failure, name);
      assert.deepEqual((await dev.ask<{ tables: [] }[]>("traffic", { by: "all" }))[0]!.tables, []);
      const link = await admin.ask<string>("valueAsFile", { key: closedKey });
      assert.deepEqual([(await dev.get(link)).status, (await admin.get(link)).text], [404, secret]);
      for (const [name, requests] of routes)
        assert.doesNotMatch(await shownBy(dev, name, requests), new RegExp(secret), name);
      assert.deepEqual(await closed(), before);
      assert.ok(
        (await dev.first("identity")).failure?.kind === "signIn",
        "the last route signed out",
      );
    });

    await t.test("while authentication is off, nothing is served, and logins end", async () => {
      await root.auth.disable();
      for (const [name, [args]] of routes)
        assert.match((await admin.first(name, args)).failure!.message, /is unavailable/, name);
      for (const path of ["", "main.js", "playground/", "download/x"])
        assert.equal((await admin.get(path)).status, 503);
      await root.auth.enable();
      assert.ok((await admin.first("identity")).failure?.kind === "signIn");
      assert.equal((await admin.get("")).status, 200);
    });
  });
}
