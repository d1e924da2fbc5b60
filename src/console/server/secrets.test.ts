import assert from "node:assert/strict";
import { test } from "node:test";
import { looksSecret } from "./secrets.ts";

const isHidden = (key: string, value = "x"): boolean =>
  looksSecret(Buffer.from(key), Buffer.from(value));

test("the usual names of secrets are recognized in every spelling", () => {
  const names = `prod/spring.datasource.password prod/db/passwd PGPASSWORD DB_PASS MYSQL_PWD mail/smtpPass
    clientSecret oauth/client-secret APP_KEY stripe/apiKey OPENAI_APIKEY AWS_ACCESS_KEY_ID tls.key GITHUB_TOKEN
    api-keys[0] api/keys/0 SENTRY_DSN /registry/secrets/default/db prod/credentials/db/user password2`;
  for (const name of names.split(/\s+/)) assert.ok(isHidden(name), name);
});

test("ordinary settings are shown", () => {
  const names = `prod/db/host token-service/port auth/url cache/key-prefix keyboard bypass tokenizer author
    passport/country monkey 42`;
  for (const name of names.split(/\s+/)) assert.ok(!isHidden(name), name);
  for (const value of ["https://example.com:8080/a@b", '[{"key":"a"}]', "Forgot your password?"])
    assert.ok(!isHidden("a", value), value);
  assert.ok(!isHidden("password", ""));
});

test("a file or a URL that contains a secret is hidden under any name", () => {
  for (const value of [
    "postgres://app:hunter2@db/shop",
    "redis://:hunter2@cache",
    "jdbc:mysql://db/shop?user=app&password=hunter2",
    "db:\n  password: hunter2\n",
    '{"db":{"apiKey":"hunter2"}}',
    "<db><password>hunter2</password></db>",
    "-----BEGIN RSA PRIVATE KEY-----\n",
  ])
    assert.ok(isHidden("prod/settings", value), value);
});
