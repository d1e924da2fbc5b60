import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import { memberConfig } from "./member-config.ts";

test("certificates and private keys get absolute paths, and keys for S3 stay as they are", async () => {
  const paths = [
    ...["https-cert", "https-key", "cert", "key", "cacert"].map((end) => `quorate-console-${end}`),
    ...["cert", "key", "cacert"].map((end) => `discovery-${end}`),
    "quorate-backup-s3-endpoint-ca",
  ];
  const { settings } = await memberConfig({
    ...Object.fromEntries(paths.map((name) => [name, "a.pem"])),
    "quorate-console": "127.0.0.1:2390",
    "quorate-console-public-url": "https://console.example",
    "quorate-backup-s3": true,
    "quorate-backup-s3-bucket": "backups",
    "quorate-backup-s3-access-key": "access",
    "quorate-backup-s3-secret-key": "secret",
    "auth-token": "jwt,pub-key=a.pem,priv-key=b.pem,sign-method=RS256",
  });
  for (const name of paths) assert.equal(settings.get(name), resolve("a.pem"), name);
  assert.equal(settings.get("quorate-backup-s3-access-key"), "access");
  assert.equal(
    settings.get("auth-token"),
    `jwt,pub-key=${resolve("a.pem")},priv-key=${resolve("b.pem")},sign-method=RS256`,
  );
});
