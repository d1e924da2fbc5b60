// A provider and a webhook's receiver whose name only the proxy knows.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import { type AddressInfo, connect, type Server, type Socket } from "node:net";
import { test, type TestContext } from "node:test";
import { createServer as createTlsServer } from "node:tls";
import { Receiver } from "../centre/commands/receiver.ts";
import { Workspace } from "../centre/commands/render-workspace.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { CertificateFolder } from "../integration/tls/certificates.ts";
import { until } from "../support/until.ts";
import { TestIssuer } from "./test-issuer.ts";

const host = "outside.invalid";

async function listen(t: TestContext, server: Server): Promise<number> {
  const sockets: Socket[] = [];
  server.on("connection", (socket) => sockets.push(socket.on("error", () => {})));
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

function forward(socket: Socket, port: number): void {
  const target = connect(port, "127.0.0.1");
  for (const end of [socket, target]) end.on("error", () => [socket.destroy(), target.destroy()]);
  socket.pipe(target).pipe(socket);
}

/** Makes the service at this plain URL reachable as `host`, over TLS and through a proxy. */
async function behindProxy(t: TestContext, url: string) {
  const folder = new CertificateFolder();
  t.after(() => folder[Symbol.dispose]());
  const ca = await folder.authority("ca");
  const own = await folder.issue("service", { hosts: [host], usages: ["serverAuth"] }, ca);
  const pair = { cert: readFileSync(own.certFile), key: readFileSync(own.keyFile) };
  const front = createTlsServer(pair, (socket) => forward(socket, Number(new URL(url).port)));
  const frontPort = await listen(t, front);
  const tunnels: string[] = [];
  const proxy = createServer().on("connect", (request: IncomingMessage, socket: Socket) => {
    if (request.headers["proxy-authorization"] !== `Basic ${btoa("ann:s3cr3t%off@")}`)
      return void socket.end("HTTP/1.1 400 Bad Request\r\n\r\n");
    tunnels.push(request.url!);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    forward(socket, frontPort);
  });
  const address = `127.0.0.1:${await listen(t, proxy)}`;
  const environment = {
    HTTPS_PROXY: `http://ann:s3cr3t%off%40@${address}`,
    NO_PROXY: "other.invalid",
    NODE_EXTRA_CA_CERTS: ca.certFile,
  };
  const exports = Object.entries(environment).map(([name, value]) => `export ${name}=${value}\n`);
  return { address, tunnels, environment, exports: exports.join("") };
}

test("a webhook is reached through the proxy, and a failure names it", async (t) => {
  using receiver = await new Receiver().start();
  const { address, tunnels, exports } = await behindProxy(t, receiver.url);
  await using server = await ServerProcess.start({ kind: "quorate" });
  await using space = new Workspace(server.endpoint);
  const events = `quorate events --since 1 --webhook https://${host}/hooks/s3cr3t`;
  await space.run(`${exports}quorate app create shop --env prod; ${events}`);
  assert.deepEqual([receiver.accepted.length, tunnels], [1, [`${host}:443`]]);

  const failures = {
    [`HTTPS_PROXY=eve:s3cr3t@${address} ${events}`]: "the tunnel was refused with HTTP 400",
    [`NODE_EXTRA_CA_CERTS= ${events}`]: "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
    [events.replace(host, `another.${host}`)]: "ERR_TLS_CERT_ALTNAME_INVALID",
  };
  const fails = async ([command, cause]: [string, string]): Promise<void> => {
    const said = await space.run(exports + command, 1);
    assert.ok(said.includes(`${cause} (through the proxy http://${address} of HTTPS_PROXY`), said);
    assert.doesNotMatch(said, /s3cr3t|skipped/);
  };
  await Promise.all(Object.entries(failures).map(fails));
  assert.equal(receiver.posts.length, 1);
});

test("a member and a terminal reach the provider through the proxy", async (t) => {
  using provider = await TestIssuer.start();
  const { address, environment, exports } = await behindProxy(t, provider.url);
  const issuer = `https://${host}`;
  const endpoints = { jwks_uri: `${issuer}/keys`, authorization_endpoint: `${issuer}/authorize` };
  provider.override = (request, response) => {
    if (request.url === "/keys") return provider.respond(request, response);
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ issuer, ...endpoints }));
  };
  provider.writeFile([provider.entry({ issuer, login: { clientId: "prod" } })]);
  const start = (HTTPS_PROXY: string): Promise<ServerProcess> =>
    ServerProcess.start({
      kind: "quorate",
      flags: [provider.flag],
      environment: { ...environment, HTTPS_PROXY },
    });
  const logs = (server: ServerProcess, pattern: RegExp): Promise<true> =>
    until(`the member logs ${pattern}`, async () => pattern.test(server.log) || undefined);
  const namesProxy = new RegExp(`HTTP 400 \\(through the proxy http://${address} .*NO_PROXY`);
  await using refused = await start(`eve:s3cr3t@${address}`);
  await logs(refused, namesProxy);
  assert.doesNotMatch(refused.log, /s3cr3t/);
  await using server = await start(environment.HTTPS_PROXY);
  await logs(server, /loaded the keys of a provider/);

  await using space = new Workspace(server.endpoint);
  assert.match(await space.run(`HTTPS_PROXY=${address} quorate login`, 1), namesProxy);
  await space
    .start(`${exports}BROWSER=/bin/true exec quorate login`)
    .prints(/visit\s+https:\/\/outside\.invalid\/authorize/);
});
