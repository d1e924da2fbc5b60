// A server with the team's users and their logins, on which scenarios run one after another.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect as connectSocket, createServer } from "node:net";
import { join } from "node:path";
import { runQuorate } from "../../../src/programs/quorate/run-quorate.ts";
import { connect, type Etcd, type Pair } from "../../../src/client/index.ts";
import { type ClusterAccess, connectWith } from "../../../src/connection/index.ts";
import { startTestEtcd } from "../../../src/testing/index.ts";
import { ServerProcess } from "../../e2e/server-process.ts";
import { freePorts } from "../../support/free-ports.ts";
import { CertificateFolder } from "../../integration/tls/certificates.ts";
import { projectRoot } from "../../support/project-root.ts";
import { untilTrue } from "../../support/until.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import type { Caller } from "./driver.ts";
import { nameOfMachine, roleOf } from "./state.ts";
import { type CanaryAnswer, type Format, type Role, start, type User, users } from "./steps.ts";
import type { Stored } from "./stored-keys.ts";

export interface Said {
  readonly status: number;
  readonly out: string;
  readonly err: string;
}

export interface Snapshot {
  readonly revision: number;
  readonly stored: Stored;
  /** The revision at which each key was last written. */
  readonly revisions: ReadonlyMap<string, number>;
  /** The texts of the machines' statuses. */
  readonly statuses: readonly string[];
}

const statusPrefix = "_quorate/delivery/";
const quorateFile = join(projectRoot, "src/programs/quorate/main.ts");

export const asRoot: Caller = { user: "root", login: "password" };

/** A certificate's subject escapes some of these characters. */
export const accountOf = (user: User): string =>
  ({ releaser: "Doe, Jo+1", developer: "dév" })[user as string] ?? user;

export const formatFlags: Readonly<Record<Format, readonly string[]>> = {
  json: ["--format=json"],
  env: ["--format=env"],
  "env with $": ["--format=env", "--refuse-expansion=false"],
};

export class Site implements AsyncDisposable {
  readonly folder = new CertificateFolder();
  readonly #ends = new AsyncDisposableStack();
  readonly #clients = new Map<User, Etcd>();
  readonly #reports = new Map<string, Pair[]>();
  #ports = { plain: 0, secure: 0 };
  /** The definitions and the roles of the start. While they are unchanged, a reset need not make them again. */
  #made: { readonly definitions: Pair[]; readonly grants: string } | undefined;

  static async start(kind: "memory" | "etcd"): Promise<Site> {
    const site = new Site();
    try {
      await site.#serve(kind);
      return site;
    } catch (error) {
      await site[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #serve(kind: "memory" | "etcd"): Promise<void> {
    const { folder } = this;
    this.#ends.use(folder);
    const ca = await folder.authority("ca");
    const usages = ["clientAuth", "serverAuth"] as const;
    const own = await folder.issue("server", { hosts: ["127.0.0.1"], usages }, ca);
    const [plain, secure] = (await freePorts(2)) as [number, number];
    this.#ports = { plain, secure };
    const flags = {
      "listen-client-urls": `http://127.0.0.1:${plain},https://127.0.0.1:${secure}`,
      "cert-file": own.certFile,
      "key-file": own.keyFile,
      "trusted-ca-file": ca.certFile,
      "client-cert-auth": true,
      "bcrypt-cost": 4,
    };
    if (kind === "memory") this.#ends.use(await startTestEtcd({ port: plain, flags }));
    else {
      const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
      const server = await ServerProcess.start({ kind, flags: ["--unsafe-no-fsync", ...words] });
      this.#ends.defer(() => server.dispose());
    }
    const options = { endpoints: `127.0.0.1:${plain}`, timeoutMs: waitMsMax };
    await using open = connect(options);
    for (const user of users) {
      const username = accountOf(user);
      await open.auth.addUser(username, "pw");
      await folder.issue(user, { commonName: username, usages: ["clientAuth"] }, ca);
      this.#clients.set(user, this.#ends.use(connect({ ...options, username, password: "pw" })));
    }
    await open.auth.grantRole("root", "root");
    await open.auth.enable();
  }

  clientOf(user: User): Etcd {
    return this.#clients.get(user)!;
  }

  get root(): Etcd {
    return this.clientOf("root");
  }

  /** Brings back the state in which every scenario starts, without any history. */
  async reset(): Promise<void> {
    await this.root.delete({ from: "\0" });
    if (this.#made?.grants === (await this.#grants())) {
      for (const { key, text } of this.#made.definitions) await this.root.put(key, text);
    } else await this.#makeApplications();
    for (const [key, text] of Object.entries(start.keys)) await this.root.put(key, text);
    await this.#admin("app", "update-roles", "shop");
    await this.compact();
  }

  async #makeApplications(): Promise<void> {
    for (const role of await this.root.auth.roles()) {
      if (role !== "root") await this.root.auth.deleteRole(role);
    }
    const all = `--env=${start.environments.join()}`;
    await this.#admin("app", "create", "shop", all, `--differ=${start.differ}`);
    await this.#admin("app", "create", "blog", "--env=prod");
    for (const { user, role, environments } of start.roles) {
      const flags = [`--env=${environments.join()}`, `--as=${role}`];
      await this.#admin("app", "grant", "shop", accountOf(user), ...flags);
    }
    await this.#admin("app", "grant", "shop", "sharer", "--as=shared");
    await this.#admin("app", "grant", "blog", "outsider", "--env=prod", "--as=releaser");
    const definitions = await this.root.list({ prefix: "_quorate/applications/" }).all();
    this.#made = { definitions, grants: await this.#grants() };
  }

  async #grants(): Promise<string> {
    const { auth } = this.root;
    const held = await Promise.all(users.map((user) => auth.rolesOf(accountOf(user))));
    const granted = await Promise.all((await auth.roles()).map((role) => auth.permissionsOf(role)));
    return JSON.stringify([held, granted]);
  }

  async #admin(...words: string[]): Promise<void> {
    const { status, out, err } = await this.quorate(asRoot, [...words, "--yes"]);
    assert.equal(status, 0, out + err);
  }

  /** The roles in the application's environments that the users have. */
  async roles(): Promise<Set<string>> {
    const roles = new Set<string>();
    for (const user of users) {
      for (const name of await this.root.auth.rolesOf(accountOf(user))) {
        const [, env, role] =
          /^shop\/([^/]+)\/(viewer|developer|releaser|machine)$/.exec(name) ?? [];
        if (env !== undefined) roles.add(roleOf(user, env, role as Role));
      }
    }
    return roles;
  }

  async snapshot(at?: number): Promise<Snapshot> {
    const listing = this.root.list({ prefix: "" }, at === undefined ? {} : { revision: at });
    const stored = new Map<string, string>();
    const revisions = new Map<string, number>();
    const statuses: string[] = [];
    let revision = 0;
    for await (const page of listing.pages()) {
      revision = at ?? page.revision;
      for (const { key, text, modRevision } of page.pairs) {
        revisions.set(key, modRevision);
        if (key.startsWith(statusPrefix)) statuses.push(text);
        else stored.set(key, text);
      }
    }
    return { revision, stored, revisions, statuses };
  }

  async compact(): Promise<number> {
    const { revision } = await this.root.put("compacted", "");
    await this.root.compact(revision);
    return revision;
  }

  /** How a caller reaches the server, until `ends` is disposed of. */
  async accessOf(caller: Caller, ends: AsyncDisposableStack): Promise<ClusterAccess> {
    const { user, login } = caller;
    const isSecure = login === "certificate";
    let port = isSecure ? this.#ports.secure : this.#ports.plain;
    if (caller.losesResponse === true) port = await this.#loseResponse(port, ends);
    const file = (name: string): string => join(this.folder.path, name);
    const files = { cacert: file("ca.crt"), cert: file(`${user}.crt`), key: file(`${user}.key`) };
    const account = accountOf(user);
    return {
      endpoints: [`${isSecure ? "https" : "http"}://127.0.0.1:${port}`],
      tls: isSecure ? { ...files, serverName: "", skipsVerification: false } : undefined,
      login: {
        username: login === "password" ? account : "",
        password: login === "password" ? "pw" : "",
        token: login === "token" ? await this.root.auth.authenticate(account, "pw") : "",
      },
      commandTimeoutMs: waitMsMax,
    };
  }

  /** Most callers can share their user's connection, which saves a login. */
  connect(caller: Caller, access: ClusterAccess, ends: AsyncDisposableStack): Etcd {
    const isUsual = caller.login === "password" && caller.losesResponse !== true;
    return isUsual ? this.clientOf(caller.user) : ends.use(connectWith(access));
  }

  /** Runs a command of `quorate` in this process. */
  async quorate(caller: Caller, words: readonly string[]): Promise<Said> {
    await using ends = new AsyncDisposableStack();
    const { endpoints, tls, login } = await this.accessOf(caller, ends);
    const flags = [
      `--endpoints=${endpoints.join()}`,
      `--command-timeout=${waitMsMax}ms`,
      `--dial-timeout=${waitMsMax}ms`,
    ];
    if (tls !== undefined) flags.push("--cacert", tls.cacert, "--cert", tls.cert, "--key", tls.key);
    else if (login.username !== "") flags.push(`--user=${login.username}:${login.password}`);
    else flags.push(`--auth-jwt-token=${String(login.token)}`);
    const output = { out: "", err: "" };
    const status = await runQuorate([...flags, ...words], {
      out: (data) => void (output.out += Buffer.from(data).toString()),
      err: (text) => void (output.err += text),
      environment: { XDG_STATE_HOME: this.folder.path },
    });
    return { status, ...output };
  }

  /** Returns the port of a proxy that closes a connection in place of the first response after a write. */
  async #loseResponse(port: number, ends: AsyncDisposableStack): Promise<number> {
    const contents = async (): Promise<string> =>
      JSON.stringify([...(await this.snapshot()).stored]);
    const before = await contents();
    let isLost = false;
    const proxy = createServer({ noDelay: true }, (near) => {
      const far = connectSocket({ port, host: "127.0.0.1", noDelay: true });
      near.on("error", () => {}).on("close", () => far.destroy());
      near.pipe(far);
      const forward = async (): Promise<void> => {
        for await (const bytes of far) {
          if (!isLost && (await contents()) !== before) return void (isLost = true);
          near.write(bytes as Buffer);
        }
      };
      const close = (): void => void near.destroy();
      forward().then(close, close);
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    ends.defer(() => void proxy.close());
    return (proxy.address() as AddressInfo).port;
  }

  /**
   * Makes a machine count as running. A process takes a second to start, so each kind of machine runs
   * once, and later scenarios get the keys that it has reported.
   */
  async startMachine(env: string, format: Format): Promise<void> {
    const name = nameOfMachine({ env, format });
    if (!this.#reports.has(name)) this.#reports.set(name, await this.#reportOf(name, env, format));
    const lease = await this.root.lease({ ttlSeconds: 3600 });
    for (const { key, text } of this.#reports.get(name)!) await this.root.put(key, text, { lease });
    lease.release();
  }

  /** Reports what a machine does with the canary of this revision of a request. */
  async answerCanary(name: string, revision: number, answer?: CanaryAnswer): Promise<void> {
    const { key } = this.#reports.get(name)!.find((pair) => pair.key.includes("~status/"))!;
    const { text, lease } = (await this.root.get(key))!;
    const status = JSON.parse(text) as { canary: object };
    const state = { takes: "delivered", refuses: "check-failed", none: "none" }[answer ?? "none"];
    const holds = answer === "takes" ? revision : 0;
    status.canary = { ...status.canary, revision, state, holds };
    await this.root.put(key, JSON.stringify(status), { lease });
  }

  async #reportOf(name: string, env: string, format: Format): Promise<Pair[]> {
    const words = ["render", "--app=shop", `--env=${env}`, "--watch", `--report=${name}`];
    const flags = [`--endpoints=127.0.0.1:${this.#ports.plain}`, "--user=machine:pw"];
    flags.push(`--output=${join(this.folder.path, name)}`, ...formatFlags[format]);
    const child = spawn(process.execPath, [quorateFile, ...words, ...flags], {
      env: { ...process.env, XDG_STATE_HOME: this.folder.path },
      stdio: "ignore",
    });
    const exit = once(child, "exit");
    const list = (): Promise<Pair[]> => this.root.list({ prefix: statusPrefix }).all();
    const others = new Set((await list()).map(({ key }) => key));
    let pairs: Pair[] = [];
    try {
      await untilTrue("the machine reports", async () => {
        assert.equal(child.exitCode, null, `the machine ${name} keeps running`);
        pairs = (await list()).filter(({ key }) => !others.has(key));
        return pairs.length >= 2;
      });
      return pairs;
    } finally {
      child.kill("SIGKILL");
      await exit;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#ends.disposeAsync();
  }
}
