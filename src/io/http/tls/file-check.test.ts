import assert from "node:assert/strict";
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { writeCertificate } from "./certificate.ts";
import { tlsFileEnds } from "./file-check.ts";
import { noTls } from "./tls-info.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-file-check-"));
after(() => rmSync(folder, { recursive: true }));
const [nowMs, dayMs] = [Date.UTC(2030, 0), 86_400_000];

interface Made {
  readonly name: string;
  readonly pem: string;
  readonly keys: { publicKey: KeyObject; privateKey: KeyObject };
}

async function make(
  name: string,
  days: number,
  issuer?: Made,
  keys: Made["keys"] = generateKeyPairSync("ed25519"),
): Promise<Made> {
  const template = {
    serialNumber: 1n,
    issuer: { commonName: issuer?.name ?? name },
    subject: { commonName: name },
    notBefore: new Date(0),
    notAfter: new Date(nowMs + days * dayMs),
    publicKey: keys.publicKey,
    isAuthority: name !== "member",
    usages: [],
    hosts: [],
  };
  return { name, keys, pem: await writeCertificate(template, (issuer?.keys ?? keys).privateKey) };
}

function caDays(chain: readonly Made[], trusted: readonly Made[]): number {
  const [certFile, trustedCaFile] = [join(folder, "cert"), join(folder, "ca")];
  writeFileSync(certFile, chain.map(({ pem }) => pem).join(""));
  writeFileSync(trustedCaFile, trusted.map(({ pem }) => pem).join(""));
  return (tlsFileEnds({ ...noTls, certFile, trustedCaFile }, nowMs).at(-1)!.endMs - nowMs) / dayMs;
}

test("a CA file expires with the CA that the member's certificate depends on", async () => {
  const [old, next] = [await make("ca", 2), await make("ca", 3650)];
  const member = await make("member", 365, old);
  assert.equal(caDays([member], [old, next]), 2);
  assert.equal(caDays([await make("member", 365, next)], [old, next]), 3650);
  assert.equal(caDays([member], [old, await make("ca", 900, undefined, old.keys)]), 900);
  const intermediate = await make("intermediate", 3, next);
  const below = await make("member", 365, intermediate);
  assert.equal(caDays([below], [next, intermediate]), 3);
  assert.equal(caDays([below, intermediate], [old, next]), 3650);
});

test("a file with only client CAs expires with the CA that expires next", async () => {
  const member = await make("member", 365, await make("server ca", 400));
  const [ended, old, next] = [await make("a", -5), await make("b", 2), await make("c", 3650)];
  assert.equal(caDays([member], [ended, old, next]), 2);
  assert.equal(caDays([member], [old, await make("b", 900, undefined, old.keys)]), 900);
  assert.equal(caDays([member], [ended]), -5);
});
