import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { withKeyLabels } from "./key-labels.ts";

const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 });
const ec = generateKeyPairSync("ec", { namedCurve: "P-256" });
const relabelled = (pem: string): string => withKeyLabels(Buffer.from(pem)).toString();

test("a key gets the label of its content, whatever it had", () => {
  for (const pem of [
    rsa.privateKey.export({ type: "pkcs1", format: "pem" }),
    rsa.privateKey.export({ type: "pkcs8", format: "pem" }),
    ec.privateKey.export({ type: "sec1", format: "pem" }),
    rsa.publicKey.export({ type: "pkcs1", format: "pem" }),
    ec.publicKey.export({ type: "spki", format: "pem" }),
  ].map(String)) {
    for (const prefix of ["", "RSA ", "EC ", "ECDSA "]) {
      const given = pem.replaceAll(/(BEGIN|END) (?:RSA |EC )?/g, `$1 ${prefix}`);
      assert.equal(relabelled(`text\n${given}`), `text\n${pem}`);
    }
  }
});

test("an encrypted or damaged key stays as it is", () => {
  const secret = { cipher: "aes-128-cbc", passphrase: "x", format: "pem" } as const;
  for (const pem of [
    ec.privateKey.export({ type: "pkcs8", ...secret }),
    ec.privateKey.export({ type: "sec1", ...secret }),
    "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n",
  ].map(String)) {
    assert.equal(relabelled(pem), pem);
  }
});
