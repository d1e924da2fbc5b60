// The login and TLS handshake scenarios of bench/stalls/main.ts.
import { setTimeout as pause } from "node:timers/promises";
import { connect } from "node:tls";
import { encodeAuthenticateRequest, makeAuthenticateRequest } from "../../src/core/proto/index.ts";
import { callUnary, GrpcChannel, parseEndpoint } from "../../src/io/grpc-client/index.ts";
import { etcdctl } from "../../test/e2e/command.ts";
import { freePorts, ServerProcess } from "../../test/e2e/server-process.ts";
import { CertificateFolder } from "../../test/integration/tls/certificates.ts";
import { metered, type Stalls } from "./meter.ts";

const waitMsMax = 120_000;
const atOnce = 64;
const rounds = 5;
const handshakesPerSecond = 500;
const handshakeSeconds = 10;

/** Measures the event loop's stalls during concurrent logins, at etcd's default bcrypt cost. */
export async function authentications(name: string): Promise<Stalls> {
  await using server = await ServerProcess.start({ kind: "quorate" });
  for (const command of ["user add root:word", "user grant-role root root", "auth enable"]) {
    const done = await etcdctl(server.endpoint, command.split(" "));
    if (done.code !== 0) throw new Error(`etcdctl ${command}: ${done.stderr}`);
  }
  const channel = new GrpcChannel({
    endpoints: [parseEndpoint(`http://${server.endpoint}`)],
    dialTimeoutMs: waitMsMax,
    receiveBytesMax: 2 ** 20,
  });
  const request = makeAuthenticateRequest({ name: "root", password: "word" });
  const bytes = encodeAuthenticateRequest(request);
  const path = "/etcdserverpb.Auth/Authenticate";
  const stalls = await metered(name, server, async () => {
    for (let round = 0; round < rounds; round++) {
      const calls = Array.from({ length: atOnce }, () =>
        callUnary(channel, { path, timeoutMs: waitMsMax }, bytes),
      );
      await Promise.all(calls);
    }
  });
  channel.close();
  return stalls;
}

/** Refused and reset handshakes count too, because only the server's event loop is measured. */
function handshake(port: number): Promise<void> {
  return new Promise((resolve) => {
    const options = { host: "127.0.0.1", port, rejectUnauthorized: false, ALPNProtocols: ["h2"] };
    const socket = connect(options, () => {
      socket.destroy();
      resolve();
    });
    socket.on("error", () => resolve());
  });
}

/** Measures the event loop's stalls under a steady rate of TLS handshakes. */
export async function handshakes(name: string): Promise<Stalls> {
  const [port = 0] = await freePorts(1);
  using folder = new CertificateFolder();
  const ca = await folder.authority("ca");
  const issued = await folder.issue("server", { hosts: ["127.0.0.1"], usages: ["serverAuth"] }, ca);
  await using server = await ServerProcess.start({
    kind: "quorate",
    flagsAt: (plainUrl) => [
      `--listen-client-urls=${plainUrl},https://127.0.0.1:${port}`,
      `--advertise-client-urls=${plainUrl},https://127.0.0.1:${port}`,
      `--cert-file=${issued.certFile}`,
      `--key-file=${issued.keyFile}`,
    ],
  });
  // Await here, because the server is disposed of when this function returns.
  return await metered(name, server, async () => {
    const pending: Promise<void>[] = [];
    let dueMs = performance.now();
    for (let at = 0; at < handshakesPerSecond * handshakeSeconds; at++) {
      pending.push(handshake(port));
      dueMs += 1000 / handshakesPerSecond;
      const aheadMs = dueMs - performance.now();
      // Do not catch up after a delay: the burst would load the machine that runs the server too.
      if (aheadMs < 0) dueMs -= aheadMs;
      if (aheadMs < 0 || aheadMs > 1) await pause(Math.max(aheadMs, 0));
    }
    await Promise.all(pending);
  });
}
