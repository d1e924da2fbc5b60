import assert from "node:assert/strict";
import { test } from "node:test";
import { currentToken } from "./session.ts";

const claims = { iss: "https://login.example.com", iat: 0, exp: 600 };
const idToken = `header.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.signature`;

const tokenDuringOutage = (ageMs: number): Promise<string> =>
  currentToken({ idToken, refreshToken: "refresh", receivedMs: Date.now() - ageMs }, () =>
    Promise.reject(new Error("the provider is down")),
  );

test("during an outage, a token is used until a member might refuse it as expired", async () => {
  assert.equal(await tokenDuringOutage(580_000), idToken);
  await assert.rejects(tokenDuringOutage(598_000), /the provider is down/);
});
