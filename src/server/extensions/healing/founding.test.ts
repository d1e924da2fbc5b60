import assert from "node:assert/strict";
import { test } from "node:test";
import { checkFounding, type Founding } from "./founding.ts";
import type { AskMembers } from "./ports.ts";

type Answer = "knows" | "forgot" | "down";

const membersOf = (size: number, clientUrls: string[]) =>
  Array.from({ length: size }, (_, at) => ({
    id: BigInt(at + 1),
    name: `m${at}`,
    peerUrls: [],
    clientUrls,
    isLearner: false,
  }));

function foundingBy(stale: Answer[], linearizable: Answer, ownUrls = ["url"]): Founding[] {
  const size = stale.length + 1;
  const lister =
    (answerOf: (id: bigint) => Answer): AskMembers =>
    ({ id }, done) => {
      const answer = answerOf(id);
      done(answer === "down" ? undefined : membersOf(size, answer === "knows" ? ["url"] : []));
    };
  const results: Founding[] = [];
  checkFounding(
    { id: 1n, clusterId: 1n, members: membersOf(size, ownUrls) },
    { stale: lister((id) => stale[Number(id) - 2]!), linearizable: lister(() => linearizable) },
    (founding) => results.push(founding),
  );
  return results;
}

test("only a linearizable list proves that a new cluster was bootstrapped", () => {
  assert.deepEqual(foundingBy(["forgot", "forgot"], "forgot"), ["anew"]);
  assert.deepEqual(foundingBy(["forgot", "forgot"], "knows"), ["same"]);
  assert.deepEqual(foundingBy(["forgot", "down"], "down"), ["unknown"]);
  assert.deepEqual(foundingBy(["down", "down"], "forgot"), ["unknown"]);
});

test("peers that remember the member decide the check if the others are not a quorum", () => {
  assert.deepEqual(foundingBy(["knows", "knows"], "down"), ["same"]);
  assert.deepEqual(foundingBy(["down", "knows"], "down"), ["same"]);
  assert.deepEqual(foundingBy(["knows", "forgot", "forgot", "forgot"], "forgot"), ["anew"]);
});

test("a member that never ran has nothing to compare", () => {
  assert.deepEqual(foundingBy(["forgot", "forgot"], "forgot", []), ["same"]);
});
