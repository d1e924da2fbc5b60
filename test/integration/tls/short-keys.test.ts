// Old installations have 1,024-bit RSA keys, which Go accepts.
import assert from "node:assert/strict";
import { get } from "node:https";
import { after, test } from "node:test";
import { bothKinds, freePorts, ServerProcess } from "../../e2e/server-process.ts";
import { CertificateFolder } from "./certificates.ts";

const folder = new CertificateFolder();
after(() => folder[Symbol.dispose]());

test("members and clients with RSA keys of 1,024 bits are served, as by etcd", async () => {
  const short = { keyType: "rsa", rsaBits: 1024 } as const;
  const ca = await folder.issue("short-ca", { ...short, isAuthority: true });
  const hosts = ["127.0.0.1", "localhost"];
  const usages = ["clientAuth", "serverAuth"] as const;
  const server = await folder.issue("short-server", { ...short, hosts, usages }, ca);
  const client = await folder.issue("short-client", { ...short, hosts, usages }, ca);
  for (const kind of bothKinds) {
    const [port = 0] = await freePorts(1);
    const url = `https://127.0.0.1:${port}`;
    const flags = [
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--cert-file=${server.certFile}`,
      `--key-file=${server.keyFile}`,
      `--trusted-ca-file=${ca.certFile}`,
      "--client-cert-auth",
    ];
    await using _member = await ServerProcess.start({ kind, flags });
    const own = { ca: ca.cert, cert: client.cert, key: client.key };
    const options = { ...own, ciphers: "DEFAULT@SECLEVEL=1", agent: false as const };
    const status = await new Promise((resolve, reject) => {
      get(`${url}/version`, options, (answer) => {
        answer.resume();
        resolve(answer.statusCode);
      }).on("error", reject);
    });
    assert.equal(status, 200, kind);
  }
});
