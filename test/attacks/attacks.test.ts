// Attacks a real member. It must answer correctly, keep its term, release its memory, and keep serving
// another client.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { AttackedMember } from "./attacked-member.ts";
import { grpcAttacks } from "./grpc-attacks.ts";
import { http1Attacks } from "./http1-attacks.ts";
import { http2Attacks } from "./http2-attacks.ts";
import { resourceAttacks } from "./resource-attacks.ts";
import { tlsAttacks } from "./tls-attacks.ts";

let member: AttackedMember;
before(async () => {
  member = await AttackedMember.start();
});
after(() => member.stop());

const attacks = [
  ...http2Attacks,
  ...grpcAttacks,
  ...http1Attacks,
  ...resourceAttacks,
  ...tlsAttacks,
];

test("there are at least 120 attacks, with unique names", () => {
  assert.equal(new Set(attacks.map(({ id }) => id)).size, attacks.length);
  assert.ok(attacks.length >= 120, `${attacks.length}`);
});

for (const attack of attacks) {
  test(`a member withstands ${attack.id}`, () => member.withstand(attack));
}
