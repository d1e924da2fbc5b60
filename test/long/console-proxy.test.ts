// A shared console behind nginx, with the site of docs/shared-console.md, on our server and on Go's etcd.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { after, test } from "node:test";
import { fencesOf } from "../../tools/manual/markdown.ts";
import { launchBrowser, openPage } from "../browser.ts";
import { teamSteps } from "../console/team.steps.ts";
import {
  addTeam,
  makeCertificates,
  passwordOf,
  startSharedConsole,
  Visitor,
} from "../console/team.ts";
import { allOf, confirm, sees } from "../console/test-console.ts";
import { bothKinds, freePorts, ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";
import { until } from "../until.ts";

const nginx = "/usr/sbin/nginx";
const skip = !existsSync(nginx) && "needs nginx (apt-get install nginx)";
const flags = ["--unsafe-no-fsync", "--bcrypt-cost=4"];
const certificates = await makeCertificates();
after(() => certificates[Symbol.dispose]());

function configurationOf(port: number, consolePort: number, settings: string): string {
  const page = readFileSync(join(projectRoot, "docs/shared-console.md"), "utf8");
  const site = fencesOf(page)
    .find(({ language }) => language === "nginx")!
    .body.replace("listen 443", `listen 127.0.0.1:${port}`)
    .replace(":2378", `:${consolePort}`)
    .replace("/etc/ssl/web.crt", certificates.member.certFile)
    .replace("/etc/ssl/web.key", certificates.member.keyFile);
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path ${name};`,
  );
  return `daemon off; master_process off; pid nginx.pid; events {}
http { access_log off; ${settings} ${folders.join(" ")}\n${site}}`;
}

async function startBehindNginx(endpoint: string, settings = "") {
  const port = (await freePorts(1))[0]!;
  const shared = await startSharedConsole(endpoint, certificates, {
    proxyOrigin: `https://127.0.0.1:${port}`,
  });
  const folder = mkdtempSync(join(tmpdir(), "quorate-nginx-"));
  writeFileSync(join(folder, "nginx.conf"), configurationOf(port, shared.port, settings));
  writeFileSync(join(folder, "users"), "staff:{PLAIN}secret\n");
  const args = ["-p", folder, "-c", "nginx.conf", "-e", "stderr"];
  const child = spawn(nginx, args, { stdio: ["ignore", "ignore", "inherit"] });
  const ended = once(child, "close");
  const visitor = (): Visitor => new Visitor(shared.url, certificates);
  await until("nginx", () =>
    visitor()
      .get("")
      .catch(() => undefined),
  );
  return {
    url: shared.url,
    visitor,
    stopConsole: () => shared[Symbol.dispose](),
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
      shared[Symbol.dispose]();
      rmSync(folder, { recursive: true });
    },
  };
}

for (const kind of bothKinds) {
  test(`a team works behind nginx, on ${kind}`, { skip }, async (t) => {
    await using server = await ServerProcess.start({ kind, flags });
    await using site = await startBehindNginx(server.endpoint);
    await teamSteps(t, server.endpoint, site.url);
  });
}

test("a team works at the console's own TLS, on Go's etcd", async (t) => {
  await using server = await ServerProcess.start({ kind: "etcd", flags });
  using shared = await startSharedConsole(server.endpoint, certificates);
  await teamSteps(t, server.endpoint, shared.url);
});

test(
  "nginx passes large calls on, and an answer that breaks off does not look complete",
  { skip },
  async () => {
    await using server = await ServerProcess.start({ kind: "quorate", flags });
    await using root = await addTeam({ endpoints: server.endpoint }, {});
    await using site = await startBehindNginx(server.endpoint);
    const admin = await site.visitor().signIn("root");
    const lines = Array.from({ length: 5 }, (_, at) => `key${at}=${"v".repeat(1_000_000)}`);
    const file = { name: "large.env", base64: btoa(lines.join("\n")) };
    await allOf(
      admin.lines("run", { action: "importFile", args: { file, prefix: "", format: "env" } }),
    );
    assert.equal(await root.count({ prefix: "key" }), 5);
    const exportLink = () =>
      admin.ask<string>("exportKeys", { selection: { prefix: "" }, format: "csv" });
    assert.ok((await admin.get(await exportLink())).text.length > 5_000_000);

    // The file's header is sent, and then its revision turns out to be compacted.
    const link = await exportLink();
    await root.compact((await root.put("later", "")).revision, { physical: true });
    await assert.rejects(admin.get(link), { code: "ECONNRESET" });

    const live = await admin.send("api/services", { args: { prefix: "app/" } });
    site.stopConsole();
    await assert.rejects(buffer(live), { code: "ECONNRESET" });
  },
);

test("the page says in words that the proxy finds no console", { skip }, async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  await using _root = await addTeam({ endpoints: server.endpoint }, {});
  await using site = await startBehindNginx(server.endpoint);
  await using browser = await launchBrowser();
  const { page } = await openPage(browser, site.url, { ignoreHTTPSErrors: true });
  await confirm(page, "Sign in", { User: "root", Password: passwordOf("root") });
  await sees(page, "No changes yet");
  site.stopConsole();
  await sees(page, "The proxy in front of the console responded with status 502");
});

test("the page works behind nginx's basic authentication", { skip }, async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  await using _root = await addTeam({ endpoints: server.endpoint }, {});
  await using site = await startBehindNginx(
    server.endpoint,
    "auth_basic staff; auth_basic_user_file users;",
  );
  assert.equal((await site.visitor().get("")).status, 401);
  await using browser = await launchBrowser();
  const httpCredentials = { username: "staff", password: "secret" };
  const { page } = await openPage(browser, site.url, { ignoreHTTPSErrors: true, httpCredentials });
  await confirm(page, "Sign in", { User: "root", Password: passwordOf("root") });
  await sees(page, "No changes yet");
});
