import assert from "node:assert/strict";
import { test } from "node:test";
import { answersOf, idOf, running } from "./autopilot.fixture.ts";
import type { ClusterView, Fork, Report } from "./report.ts";
import { splitOf, standingOf, withOtherFigures } from "./standing.ts";

const fork = (name: string, wallMs: number): Fork => ({ id: idOf(name), wallMs, index: 9 });

function member(name: string, members: string, view: Partial<ClusterView>, forks?: Fork[]): Report {
  const report = running(name, "abc", members, forks && { forks });
  return { ...report, cluster: { ...report.cluster!, revision: 5, ...view } };
}

function judged(self: Report, others: Report[], { isUnique = false, plain = "" } = {}): string {
  const answers = answersOf(others, "", plain);
  const holdsNothingAfter = (): boolean => !isUnique;
  return standingOf({ self, answers, isRefused: true, holdsNothingAfter }).kind;
}

const removesB = { removedId: idOf("b") };
const b = member("b", "abc", {}, []);

test("an old member is replaced only if it holds nothing that came after the fork", () => {
  const forced = member("a", "a", removesB, [fork("a", 1)]);
  assert.equal(judged(b, [forced]), "removed");
  assert.equal(judged(b, [forced], { isUnique: true }), "split");
});

test("an old member is superseded while the forced member starts", () => {
  const starting = member("a", "a", { ...removesB, isReady: false }, [fork("a", 1)]);
  assert.equal(judged(b, [starting]), "superseded");
});

test("a split gives no figures for a side that still replays its log, and adds them later", () => {
  const forced = (view: Partial<ClusterView>): Report => member("a", "a", view, [fork("a", 1)]);
  const answers = answersOf([forced({ isReady: false, revision: 2 })]);
  const standing = standingOf({
    self: b,
    answers,
    isRefused: true,
    holdsNothingAfter: () => false,
  });
  assert.equal(standing.kind, "split");
  const early = withOtherFigures(splitOf(b, standing.other, answers), answers);
  const known = withOtherFigures(early, answersOf([forced({ revision: 3 })]));
  const later = withOtherFigures(known, answersOf([forced({ revision: 4 })]));
  assert.deepEqual(
    [early, known, later].map(({ other }) => other.revision),
    [undefined, 3, 3],
  );
});

test("removed members that serve as a quorum of their own keep their data", () => {
  const witness = member("a", "a", { ...removesB, revision: 99 }, []);
  const old = (name: string, view: Partial<ClusterView> = {}, members = "abc"): Report =>
    member(name, members, { leaderId: idOf("c"), ...view }, []);
  assert.equal(judged(old("b"), [witness, old("c")]), "split");
  const split = { own: old("c").cluster!, other: witness.cluster! };
  assert.equal(judged(old("b"), [witness, { ...old("c"), cluster: undefined, split }]), "split");

  const starting = { isReady: false };
  assert.equal(judged(old("b", starting), [witness, old("c", starting)]), "removed");
  // An ordinary shrink, in which c has removed b and then left.
  assert.equal(judged(old("b"), [witness, old("c", {}, "ac")]), "removed");
});

test("a forced member stays although the old side has removed it", () => {
  const old = member("a", "ac", removesB, []);
  assert.equal(judged(member("b", "b", {}, [fork("b", 1)]), [old], { isUnique: true }), "member");
});

test("of two forced members, the earlier one stops", () => {
  const earlier = member("a", "a", removesB, [fork("a", 1)]);
  const later = member("b", "b", { removedId: idOf("a") }, [fork("b", 2)]);
  assert.equal(judged(earlier, [later], { isUnique: true }), "split");
  assert.equal(judged(later, [earlier], { isUnique: true }), "member");
});

test("a removal without a fork on record counts, unless the member is ahead or cannot compare", () => {
  assert.equal(judged(b, [member("a", "ac", removesB, [])]), "removed");
  assert.equal(judged(b, [member("a", "a", { ...removesB, revision: 4 }, [])]), "split");
  assert.equal(judged(b, [], { plain: "a" }), "split");
  assert.equal(judged(member("b", "ac", removesB, []), [], { plain: "a" }), "removed");
});

test("a member stops if another cluster holds most of its list, and one side stops in a tie", () => {
  const foreign = (name: string): Report => member(name, "abc", { clusterId: 2n });
  assert.equal(judged(member("a", "a", {}), [foreign("b"), foreign("c")]), "split");
  assert.equal(judged(member("a", "abc", {}), [foreign("c")]), "member");
  const [one, two] = [member("a", "a", {}), member("b", "b", { clusterId: 2n })];
  assert.deepEqual([judged(one, [two]), judged(two, [one])], ["member", "split"]);
  const strangers = [foreign("b"), foreign("c")].map((report) => ({ ...report, token: "other" }));
  assert.equal(judged(one, strangers), "member");
});
