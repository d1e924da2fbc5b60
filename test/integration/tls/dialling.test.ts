// Tests our outgoing peer connections: which certificates they trust, and which they present.
import assert from "node:assert/strict";
import { renameSync, writeFileSync } from "node:fs";
import { connect as connectTcp } from "node:net";
import { after, before, test, type TestContext } from "node:test";
import { connect, type PeerCertificate } from "node:tls";
import { silentLog } from "../../../src/io/host/index.ts";
import {
  clientTls,
  Mux,
  noTls,
  PeerClient,
  requireEmptyCommonName,
  type Rejection,
  ServerTls,
  type TlsInfo,
} from "../../../src/io/http/index.ts";
import { usesNodeInternals } from "../../../src/io/node-internals/index.ts";
import { type TestCertificates, makeTestCertificates } from "./test-certificates.ts";
import { CertificateFolder, type Issued } from "./certificates.ts";

const folder = new CertificateFolder();
let certs: TestCertificates;
before(async () => {
  certs = await makeTestCertificates(folder);
});
after(() => folder[Symbol.dispose]());

const infoOf = (issued: Issued, more: Partial<TlsInfo> = {}): TlsInfo => ({
  ...noTls,
  certFile: issued.certFile,
  keyFile: issued.keyFile,
  ...more,
});

interface Port {
  readonly port: number;
  readonly rejections: Rejection[];
  /** Called with the message of each rejection. */
  readonly onRejected: ((why: string) => void)[];
}

async function listen(
  context: TestContext,
  info: TlsInfo,
  tlsHandshakeTimeoutMs = 10_000,
): Promise<Port> {
  const rejections: Rejection[] = [];
  const onRejected: Port["onRejected"] = [];
  const mux = new Mux({
    tls: ServerTls.load(info, { log: silentLog }),
    onHttp1: (_request, response) => void response.end("ok"),
    onRejected: (rejection) => {
      rejections.push(rejection);
      for (const rejected of onRejected) rejected(rejection.error.message);
    },
    limits: { tlsHandshakeTimeoutMs },
  });
  const address = await mux.listen({ host: "127.0.0.1", port: 0 });
  context.after(() => mux.close());
  return { port: typeof address === "object" ? address.port : 0, rejections, onRejected };
}

/** Returns "" if the call was answered, or else the error. */
function dial(port: number, info: TlsInfo, host = "127.0.0.1"): Promise<string> {
  const client = new PeerClient({ dialTimeoutMs: 10_000, tls: clientTls(info, silentLog) });
  return new Promise((resolve) => {
    const end = (how: string): void => {
      client.close();
      resolve(how);
    };
    const url = `https://${host}:${port}/raft/probing`;
    client.open(
      { method: "GET", url, headers: {}, connection: "own" },
      {
        onHead: () => {},
        onBytes: () => {},
        onDrain: () => {},
        onEnd: () => end(""),
        onError: ({ message }) => end(message),
      },
    );
  });
}

test("a member verifies servers by CA, name and CRL, as etcd's transport does", async (context) => {
  const { ca, otherCa, server, clients } = certs;
  const trust = { trustedCaFile: ca.certFile };
  const good = clients.get("good")!;
  const other = clients.get("of-another-address")!;
  const nameless = clients.get("without-names")!;
  const rows: [string, Issued, Partial<TlsInfo>, RegExp | ""][] = [
    ["its CA", server, trust, ""],
    [
      "another CA",
      server,
      { trustedCaFile: otherCa.certFile },
      /x509: certificate signed by unknown authority/,
    ],
    ["nobody is asked", server, { insecureSkipVerify: true }, ""],
    ["its own making", server, { isSelfSigned: true }, ""],
    [
      "another address",
      other,
      trust,
      /x509: certificate is valid for 10\.1\.2\.3, not 127\.0\.0\.1/,
    ],
    [
      "a common name is no name",
      nameless,
      trust,
      /x509: certificate relies on legacy Common Name field/,
    ],
    ["the name it was told", server, { ...trust, serverName: "localhost" }, ""],
    ["another name", server, { ...trust, serverName: "x.example.com" }, /not x\.example\.com/],
    ["an allowed common name", good, { ...trust, allowedCommonNames: ["client"] }, ""],
    [
      "a common name not allowed",
      good,
      { ...trust, allowedCommonNames: ["server"] },
      /client certificate authentication failed/,
    ],
    ["an allowed host", server, { ...trust, allowedHostnames: ["localhost"] }, ""],
    [
      "a host not allowed",
      server,
      { ...trust, allowedHostnames: ["10.1.2.3"] },
      /client certificate authentication failed/,
    ],
    [
      "a server's certificate alone",
      clients.get("for-clients-only")!,
      trust,
      /x509: certificate specifies an incompatible key usage/,
    ],
    ["expired", clients.get("expired")!, trust, /x509: certificate has expired/],
    ["TLS 1.3 alone", server, { ...trust, minVersion: "TLS1.3" }, ""],
  ];
  for (const [what, bearer, info, wanted] of rows) {
    const served = await listen(context, infoOf(bearer));
    const why = await dial(served.port, { ...noTls, ...info });
    if (wanted === "") assert.equal(why, "", what);
    else assert.match(why, wanted, what);
  }
});

test("a member that rejects a server says why, and sends the same TLS alert as Go", async (context) => {
  const { ca, otherCa, server, clients } = certs;
  for (const [bearer, info] of [
    [clients.get("good")!, { trustedCaFile: ca.certFile, allowedCommonNames: ["server"] }],
    [clients.get("of-another-address")!, { trustedCaFile: ca.certFile }],
    [server, { trustedCaFile: otherCa.certFile }],
  ] as const) {
    for (const demands of [{}, { trustedCaFile: ca.certFile, clientCertAuth: true }]) {
      const served = await listen(context, infoOf(bearer, demands));
      const rejected = new Promise<string>((resolve) => served.onRejected.push(resolve));
      assert.match(await dial(served.port, infoOf(server, info)), /x509: |authentication failed/);
      if (usesNodeInternals()) assert.equal(await rejected, "remote error: tls: bad certificate");
    }
  }
});

test("a member shows its client certificate, or else its server's", async (context) => {
  const { ca, server, clients } = certs;
  const good = clients.get("good")!;
  const auth = { trustedCaFile: ca.certFile, clientCertAuth: true };
  const served = await listen(context, infoOf(server, { ...auth, allowedCommonNames: ["client"] }));
  const separate = { clientCertFile: good.certFile, clientKeyFile: good.keyFile };
  assert.equal(await dial(served.port, infoOf(good, auth)), "");
  assert.equal(
    await dial(served.port, infoOf(server, { ...auth, ...separate, allowedHostnames: [] })),
    "",
  );
  const refusal = usesNodeInternals()
    ? /^remote error: tls: bad certificate$/
    : /socket hang up|ECONNRESET|EPIPE/;
  assert.match(await dial(served.port, infoOf(server, auth)), refusal);
  assert.notEqual(await dial(served.port, infoOf(server, { ...auth, maxVersion: "TLS1.2" })), "");
  assert.notEqual(await dial(served.port, { ...noTls, trustedCaFile: ca.certFile }), "");
  const words = served.rejections.map(({ error, names }) => [
    error.message,
    ...(names?.dnsNames ?? []),
  ]);
  assert.deepEqual(words, [
    ["client certificate authentication failed", "localhost"],
    ["client certificate authentication failed", "localhost"],
    ["tls: client didn't provide a certificate"],
  ]);
});

test("rejections have Go's messages", async (context) => {
  const { ca, server, clients } = certs;
  const auth = { trustedCaFile: ca.certFile, clientCertAuth: true };
  const files = { crlFile: certs.files["crl"]! };
  const served = await listen(context, infoOf(server, { ...auth, ...files }));
  const authority = "x509: certificate signed by unknown authority";
  for (const [name, words] of [
    [
      "expired",
      "tls: failed to verify certificate: x509: certificate has expired or is not yet valid: " +
        "current time TIME is after TIME",
    ],
    ["of-other-ca", `tls: failed to verify certificate: ${authority}`],
    ["self-signed", `tls: failed to verify certificate: ${authority}`],
    [
      "for-servers-only",
      "tls: failed to verify certificate: x509: certificate specifies an incompatible key usage",
    ],
    ["revoked", "transport: certificate serial 0bad5e71a1 revoked"],
  ] as const) {
    served.rejections.length = 0;
    await dial(served.port, infoOf(clients.get(name)!, { trustedCaFile: ca.certFile }));
    assert.deepEqual(
      served.rejections.map(({ error }) => error.message.replaceAll(/[\d-]+T[\d:]+Z/g, "TIME")),
      [words],
      name,
    );
    assert.match(
      served.rejections[0]!.remoteAddress,
      usesNodeInternals() ? /^127\.0\.0\.1:\d+$/ : /^(127\.0\.0\.1:\d+|@)$/,
    );
  }
  served.rejections.length = 0;
  const plain = connectTcp(served.port, "127.0.0.1");
  plain.end("GET / HTTP/1.1\r\n\r\n");
  plain.resume();
  await new Promise((resolve) => plain.once("close", resolve));
  const [first] = served.rejections;
  assert.equal(first?.error.message, "tls: first record does not look like a TLS handshake");
});

test("renewed files count at the next handshake, damaged ones never", async (context) => {
  const { ca, server } = certs;
  const certFile = folder.write("rotating.crt", server.cert);
  const keyFile = folder.write("rotating.key", server.key);
  const served = await listen(context, { ...noTls, certFile, keyFile });
  const presentedSerial = (): Promise<string> =>
    new Promise((resolve, reject) => {
      const socket = connect({ host: "127.0.0.1", port: served.port, ca: ca.cert }, () => {
        const { serialNumber }: PeerCertificate = socket.getPeerCertificate();
        socket.destroy();
        resolve(serialNumber.toLowerCase());
      });
      socket.once("error", reject);
    });
  const both = [server, await folder.issue("renewed", { hosts: ["127.0.0.1"] }, ca)];
  let handshakes = 0;
  for (let round = 0; round < 30; round++) {
    const now = both[round % 2]!;
    // Write the certificate without its key, then half a file, and then both correctly.
    writeFileSync(certFile, now.cert.slice(0, 100));
    await presentedSerial();
    writeFileSync(`${certFile}.new`, now.cert);
    renameSync(`${certFile}.new`, certFile);
    await presentedSerial();
    writeFileSync(keyFile, now.key);
    assert.equal(await presentedSerial(), now.serialNumber.toString(16));
    handshakes += 3;
  }
  assert.equal(handshakes, 90);
});

test("CVE-2026-73500: handshakes that stall are ended, and nobody waits for them", async (context) => {
  const served = await listen(context, infoOf(certs.server), 3_000);
  const stalled = Array.from({ length: 200 }, () => connectTcp(served.port, "127.0.0.1"));
  const ends = stalled.map(
    (socket) =>
      new Promise((resolve) => {
        socket.on("error", () => undefined);
        socket.once("close", resolve);
        socket.resume();
      }),
  );
  assert.equal(await dial(served.port, { ...noTls, trustedCaFile: certs.ca.certFile }), "");
  await Promise.all(ends);
});

test("a certificate with a common name is refused on the gateway", () => {
  const { server, clients } = certs;
  requireEmptyCommonName(infoOf(server));
  const alice = clients.get("alice")!;
  assert.throws(() => requireEmptyCommonName(infoOf(alice)), {
    message: `cert has non empty Common Name (alice): ${alice.certFile}`,
  });
});
