// A client that resumes its TLS session must be verified again on each connection. Compares Quorate with
// etcd on the client, peer and metrics ports.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { connect, type SecureVersion } from "node:tls";
import { freePorts, type Kind, ServerProcess } from "../../e2e/server-process.ts";
import { CertificateFolder, type Issued } from "./certificates.ts";

const folder = new CertificateFolder();
after(() => folder[Symbol.dispose]());

interface Visit {
  readonly answer: string;
  /** The session to resume on the next connection. */
  readonly session: Buffer | undefined;
  readonly isReused: boolean;
}

/** One request on a connection of its own; resolves once the server closes it. */
function visit(
  port: number,
  path: string,
  who: Issued,
  version: SecureVersion,
  before?: Visit,
): Promise<Visit> {
  return new Promise((resolve) => {
    let session: Buffer | undefined;
    let text = "";
    let isReused = false;
    const socket = connect({
      host: "127.0.0.1",
      port,
      rejectUnauthorized: false,
      cert: readFileSync(who.certFile),
      key: who.key,
      minVersion: version,
      maxVersion: version,
      ...(before?.session && { session: before.session }),
    });
    socket.on("session", (given: Buffer) => (session = given));
    socket.on("secureConnect", () => {
      isReused = socket.isSessionReused();
      socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`);
    });
    socket.on("data", (bytes: Buffer) => (text += bytes.toString("latin1")));
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      const answer = text === "" ? "refused" : text.slice(0, 12);
      resolve({ answer, session, isReused });
    });
  });
}

async function visits(kind: Kind): Promise<string[]> {
  const ca = await folder.authority(`${kind}-ca`);
  const between = await folder.authority(`${kind}-between`, ca);
  const hosts = ["127.0.0.1", "localhost"];
  const usages = ["clientAuth", "serverAuth"] as const;
  const server = await folder.issue(`${kind}-server`, { hosts, usages }, ca);
  const chain = [between];
  const client = await folder.issue(`${kind}-client`, { hosts, usages, chain }, between);
  const crl = await folder.revoke(`${kind}.crl`, ca, []);
  const [clientPort = 0, peerPort = 0, metricsPort = 0] = await freePorts(3);
  const url = `https://127.0.0.1:${clientPort}`;
  const peerUrl = `https://127.0.0.1:${peerPort}`;
  const files = (prefix: string): string[] => [
    `--${prefix}cert-file=${server.certFile}`,
    `--${prefix}key-file=${server.keyFile}`,
    `--${prefix}trusted-ca-file=${ca.certFile}`,
    `--${prefix}client-cert-auth`,
  ];
  const flags = [
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
    `--listen-metrics-urls=https://127.0.0.1:${metricsPort}`,
    ...files(""),
    ...files("peer-"),
    `--client-crl-file=${crl}`,
    `--peer-crl-file=${crl}`,
  ];
  await using _member = await ServerProcess.start({ kind, flags });
  const targets = [
    [clientPort, "/version"],
    [peerPort, "/version"],
    [metricsPort, "/health"],
  ] as const;
  const outcomes: string[] = [];
  const kept = new Map<string, Visit>();
  const all = async (revoked: boolean): Promise<void> => {
    for (const [port, path] of targets) {
      for (const version of ["TLSv1.2", "TLSv1.3"] as const) {
        const key = `${port} ${version}`;
        const again = await visit(port, path, client, version, kept.get(key));
        outcomes.push(`${version} ${revoked ? "after" : "before"}: ${again.answer}`);
        if (kind === "quorate") assert.equal(again.isReused, false, "no session is resumed");
        kept.set(key, again);
      }
    }
  };
  await all(false);
  await all(false);
  await folder.revoke(`${kind}.crl`, ca, [between.serialNumber]);
  await all(true);
  return outcomes;
}

test("a resumed session is refused once its certificate's issuer is revoked", async () => {
  const theirs = await visits("etcd");
  assert.deepEqual(await visits("quorate"), theirs);
  assert.equal(theirs.filter((line) => line.endsWith("HTTP/1.1 200")).length, 12);
  assert.equal(theirs.filter((line) => line.endsWith("after: refused")).length, 6);
});
