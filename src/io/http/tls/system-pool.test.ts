import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { rootCertificates } from "node:tls";
import { unixPool } from "./system-pool.ts";

/** Other programs break the lines elsewhere. */
const bare = (pem: string): string => pem.replaceAll(/\s/g, "");

test("the roots are those of SSL_CERT_FILE and of every directory in SSL_CERT_DIR", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-roots-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = (name: string): string => join(folder, name);
  const roots = rootCertificates.slice(0, 4);
  const [first = "", second = "", third = "", fourth = ""] = roots;
  for (const name of ["a/nested", "b"]) mkdirSync(path(name), { recursive: true });
  writeFileSync(path("roots.pem"), `${first}\n${second}\n`);
  writeFileSync(path("a/ca.crt"), `${second}\n${third}\n`);
  const broken = "-----BEGIN CERTIFICATE-----\nAA\n-----END CERTIFICATE-----\n";
  writeFileSync(path("b/ca"), broken + fourth);
  const SSL_CERT_DIR = ["a", "missing", "b"].map(path).join(":");
  const pool = unixPool({ SSL_CERT_FILE: path("roots.pem"), SSL_CERT_DIR });
  assert.deepEqual(pool.map(bare), roots.map(bare));
  assert.deepEqual(unixPool({ SSL_CERT_FILE: path("missing"), SSL_CERT_DIR: path("missing") }), []);
});
