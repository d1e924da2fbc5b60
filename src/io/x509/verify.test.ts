import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { chainCases, makeCa, makeLeaf, pemOf } from "./chains.fixture.ts";
import { CertificatePool } from "./pool.ts";
import { verifyChain } from "./verify.ts";

const { trusted, cases } = chainCases();
const roots = new CertificatePool([pemOf(trusted)]);
const accepts = (sent: readonly X509Certificate[]): boolean =>
  Array.isArray(verifyChain(sent, { roots, usage: "clientAuth", nowMs: Date.UTC(2026, 0) }));

test("each chain gets Go's verdict", () => {
  for (const { name, isAccepted, sent } of cases) {
    assert.equal(accepts(sent.map(({ x509 }) => x509)), isAccepted, name);
  }
  assert.equal(accepts([]), false);
});

test("a chain with any byte changed is refused, and nothing is thrown", () => {
  const chain = cases
    .find(({ name }) => name === "with an intermediate")!
    .sent.map(({ x509 }) => x509);
  let judged = 0;
  for (const [place, { raw }] of chain.entries()) {
    for (const [at, octet] of raw.entries()) {
      let changed: X509Certificate;
      try {
        changed = new X509Certificate(raw.with(at, octet ^ 0x01));
      } catch {
        continue;
      }
      assert.equal(
        accepts(chain.with(place, changed)),
        false,
        `byte ${at} of certificate ${place}`,
      );
      judged++;
    }
  }
  assert.ok(judged > 300);
});

test("a certificate without a chain gets its intermediates from the pool, and not the root", () => {
  const root = makeCa("root");
  const [other, issuer] = [makeCa("issuer", {}, root), makeCa("issuer", {}, root)];
  const leaf = makeLeaf(issuer);
  const pool = new CertificatePool([pemOf([root, other, issuer])]);
  assert.equal(pool.withChain(pemOf([leaf])), pemOf([leaf, issuer]));
});
