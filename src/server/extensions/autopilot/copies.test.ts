import assert from "node:assert/strict";
import { test } from "node:test";
import { answersOf, empty, idOf, running, urlOf } from "./autopilot.fixture.ts";
import {
  admits,
  answersForEmpty,
  type CopyView,
  currentMembership,
  excludedNewcomers,
  knownCopies,
  ownPlace,
  trustedAnswers,
} from "./copies.ts";
import { encodeReport, parseReport, type Report } from "./report.ts";
import { standingOf } from "./standing.ts";
import { type Answer, reportsOf } from "./survey.ts";

const [a, b, c] = Array.from("abc", (name) =>
  running(name, "abc", "abc", { runId: idOf(name) }),
) as [Report, Report, Report];
/** A process with the data of b, at the address x. */
const atX: Report = { ...b, peerUrls: [urlOf("x")], runId: 99n };
const claim = { id: b.id, peerUrls: atX.peerUrls };
const sender = { ...claim, runId: atX.runId };

function viewOf(
  self: Report,
  answers: Map<string, Answer>,
  more: Partial<CopyView> = {},
): CopyView {
  const membership = { id: self.id, clusterId: 1n, members: self.cluster!.members };
  return { self, answers, membership, copies: [], removed: [], ...more };
}

function timed(answers: Map<string, Answer>, name: string, times: Partial<Answer>): typeof answers {
  return new Map(answers).set(urlOf(name), { ...answers.get(urlOf(name))!, ...times });
}

const isFollowed = (view: CopyView, report = atX): boolean =>
  reportsOf(trustedAnswers(view)).includes(report);

test("a process at a new address counts only when the recorded address is freshly vacant", () => {
  const vacant = answersOf([atX, c], "b");
  const cases: [string, Map<string, Answer>, boolean][] = [
    ["silent", vacant, true],
    ["another member", answersOf([atX, { ...c, peerUrls: [urlOf("b")] }]), true],
    ["an empty process", answersOf([atX, empty("b", "abc")]), true],
    ["the same process", answersOf([atX]).set(urlOf("b"), vacant.get(urlOf("x"))!), true],
    ["running", answersOf([atX, b]), false],
    ["stopping", answersOf([atX, { ...b, isExiting: true }]), false],
    ["starting", answersOf([atX, { ...b, id: 0n, cluster: undefined }]), false],
    ["never asked", answersOf([atX]), false],
    ["one lost request", timed(vacant, "b", { sinceMs: 60_000 }), false],
    ["asked before it appeared", timed(vacant, "x", { sinceMs: 60_001 }), false],
    ["two candidates", answersOf([atX, { ...atX, peerUrls: [urlOf("y")] }], "b"), false],
  ];
  for (const [name, answers, expected] of cases) {
    assert.equal(isFollowed(viewOf(a, answers)), expected, name);
    assert.equal(admits(viewOf(a, answers), sender), expected, name);
  }
});

test("a copy is remembered only after fresh responses from both addresses, while neither is stopping", () => {
  const both = answersOf([atX, b]);
  assert.deepEqual(knownCopies(viewOf(a, both)), [claim]);
  assert.deepEqual(knownCopies(viewOf(b, answersOf([atX]))), [claim]);
  const unproved = [
    timed(both, "x", { sinceMs: 60_001, askedMs: 61_000 }),
    timed(both, "b", { sinceMs: 60_001, askedMs: 61_000 }),
    answersOf([atX, { ...b, isExiting: true }]),
    answersOf([{ ...atX, isStopping: true }, b]),
    answersOf([{ ...atX, cluster: { ...b.cluster!, clusterId: 2n } }, b]),
  ];
  for (const answers of unproved) assert.deepEqual(knownCopies(viewOf(a, answers)), []);
});

test("copies are learned from members at their recorded addresses, and never from a copy", () => {
  assert.deepEqual(knownCopies(viewOf(a, answersOf([{ ...c, copies: [claim] }]))), [claim]);
  const accuser = { ...atX, copies: [{ id: c.id, peerUrls: [urlOf("y")] }] };
  assert.deepEqual(knownCopies(viewOf(a, answersOf([accuser], "b"))), []);
  const recorded = { id: b.id, peerUrls: b.peerUrls };
  assert.deepEqual(knownCopies(viewOf(a, answersOf([]), { copies: [recorded] })), []);
});

test("a remembered copy is followed only if it declares a move from the vacant recorded address", () => {
  const follows = (movedFrom: string, others: Report[]): boolean => {
    const report = { ...atX, movedFrom: [urlOf(movedFrom)] };
    return isFollowed(viewOf(a, answersOf([report, ...others], "b"), { copies: [claim] }), report);
  };
  assert.equal(follows("b", []), true);
  assert.equal(follows("b", [b]), false);
  assert.equal(follows("y", []), false);
});

test("a member of Go's etcd may send any URLs, and a run other than the original's is refused", () => {
  assert.ok(admits(viewOf(a, answersOf([], "", "b")), { ...claim, runId: undefined }));
  const view = viewOf(a, answersOf([b]));
  assert.ok(admits(view, { ...b, runId: b.runId }));
  assert.ok(admits(view, { ...b, runId: undefined }));
  assert.ok(!admits(view, { ...b, runId: 99n }));
});

test("a member that copies have added is ignored, and one that the cluster has added is not", () => {
  const added = running("d", "abcd", "abcd", { runId: 4n });
  const members = added.cluster!.members.map((one) =>
    one.id === b.id ? { ...one, ...claim } : one,
  );
  const foreign = { ...added, cluster: { ...added.cluster!, members } };
  const from = { ...added, runId: 4n };
  assert.ok(admits(viewOf(a, answersOf([b, added])), from));
  assert.ok(!admits(viewOf(a, answersOf([b, foreign])), from));
  assert.ok(!isFollowed(viewOf(a, answersOf([b, foreign])), foreign));
  assert.ok(!admits(viewOf(a, answersOf([b])), from));
  assert.ok(admits(viewOf(a, answersOf([b])), { ...from, runId: undefined }));
});

/** An empty process at the address s. Its list has itself, and b at each of these addresses. */
function newcomer(name: string, addresses: string): Report {
  const own = { name, peerUrls: [urlOf("s")] };
  const others = Array.from(addresses, (address) => ({ name: "b", peerUrls: [urlOf(address)] }));
  return { ...empty(name, ""), ...own, list: [...others, own] };
}

test("an empty process counts only if it names a member's address, or the cluster names its own", () => {
  const staging = newcomer("s", "x");
  const inviting = { ...c, list: [...c.list, ...staging.list.slice(1)] };
  const alias = answersOf([b]).get(urlOf("b"))!;
  const cases: [string, Report, Map<string, Answer>, boolean][] = [
    ["it lists a member", newcomer("s", "b"), answersOf([b]), true],
    ["it lists a member that is down", newcomer("s", "b"), answersOf([], "b"), true],
    ["it lists a member that has just moved", staging, answersOf([atX], "b"), true],
    ["it lists a member's other address", staging, answersOf([b]).set(urlOf("x"), alias), true],
    ["a member lists it", staging, answersOf([b, inviting]), true],
    ["it has a member's address", empty("c", "c"), answersOf([b]), true],
    ["it lists a running copy", staging, answersOf([b, atX]), false],
    ["it lists a copy that was never seen", staging, answersOf([b]), false],
    ["only a copy lists it", staging, answersOf([b, { ...atX, list: staging.list }]), false],
    ["it has a silent member's name", newcomer("c", "x"), answersOf([b], "c"), false],
    ["it lists only itself", newcomer("s", ""), answersOf([b]), false],
  ];
  for (const [name, report, others, expected] of cases) {
    const view = viewOf(a, new Map([...others, ...answersOf([report])]));
    assert.equal(isFollowed(view, report), expected, name);
    const excluded = expected ? [] : [{ report, exclusion: "lists-no-member" }];
    assert.deepEqual(excludedNewcomers(view), excluded, name);
  }
});

test("a list with some of the members' addresses does not count if it also names a copy", () => {
  const staging = newcomer("s", "x");
  const mixed = { ...staging, list: [...staging.list, ...empty("a", "ac").list] };
  const exclusionsOf = (reports: Report[], copies = [claim], self = a): string[] =>
    excludedNewcomers(viewOf(self, answersOf(reports, "b"), { copies })).map(
      ({ exclusion }) => exclusion,
    );
  assert.deepEqual(exclusionsOf([mixed, b]), ["lists-copy"]);
  assert.deepEqual(exclusionsOf([mixed]), ["lists-copy"], "while the original is down");
  assert.deepEqual(exclusionsOf([mixed, b], []), [], "a running member is replaced next");
  assert.deepEqual(exclusionsOf([mixed], []), [], "a silent member is replaced at the same time");
  assert.deepEqual(exclusionsOf([mixed, b], [claim], { ...a, list: mixed.list }), []);
  const replacement = { ...mixed, name: "c" };
  assert.deepEqual(exclusionsOf([replacement, b]), [], "the copy's machine will replace b next");
  assert.deepEqual(exclusionsOf([replacement, b, atX]), ["lists-copy"]);
  const remaining = a.cluster!.members.filter(({ name }) => name !== "c");
  const afterRemoval = { ...a, cluster: { ...a.cluster!, members: remaining } };
  assert.deepEqual(exclusionsOf([replacement, b], [claim], afterRemoval), []);
  const emptied = { ...empty("b", ""), peerUrls: atX.peerUrls, list: mixed.list };
  assert.deepEqual(exclusionsOf([emptied]), [], "an emptied clone replaces its original");
  assert.deepEqual(exclusionsOf([empty("x", "abcx")]), [], "a new member has a copy's address");
});

test("a member that was removed for its lost disk counts, although all lists are outdated", () => {
  const wiped = newcomer("d", "y");
  assert.ok(!isFollowed(viewOf(a, answersOf([wiped])), wiped));
  assert.ok(isFollowed(viewOf(a, answersOf([wiped]), { removed: [{ ...wiped, id: 4n }] }), wiped));
});

test("a larger cluster with the same names stops a member only if they share an address", () => {
  const standingBeside = (addresses: Record<string, string>): string => {
    const list = Object.entries(addresses).map(([name, at]) => ({ name, peerUrls: [urlOf(at)] }));
    const members = list.map((one) => ({ ...a.cluster!.members[0]!, ...one }));
    const cluster = { ...a.cluster!, clusterId: 2n, members };
    const rivals = list.map((one) => ({ ...a, ...one, list, cluster }));
    const answers = trustedAnswers(viewOf(c, answersOf(rivals)));
    return standingOf({ self: c, answers, isRefused: false, holdsNothingAfter: () => false }).kind;
  };
  assert.equal(standingBeside({ a: "x", b: "y" }), "member");
  assert.equal(standingBeside({ a: "a", b: "y" }), "split");
});

test("a process knows that it is a copy, also when its original has gone silent", () => {
  const placeOf = (self: Report, answers: Map<string, Answer>): string =>
    ownPlace(viewOf(self, answers));
  const silent = answersOf([], "b");
  assert.equal(placeOf(atX, answersOf([b])), "copy");
  assert.equal(placeOf({ ...b, runId: 99n }, answersOf([b])), "copy");
  assert.equal(placeOf(b, answersOf([b])), "recorded");
  assert.equal(placeOf(b, silent), "recorded");
  assert.equal(placeOf(atX, answersOf([{ ...b, isExiting: true }])), "unknown");
  assert.equal(placeOf(atX, silent), "moved");
  assert.equal(placeOf({ ...atX, copyOfId: b.id }, silent), "copy");
  assert.equal(placeOf({ ...atX, copyOfId: b.id, movedFrom: b.peerUrls }, silent), "moved");
  assert.equal(ownPlace(viewOf(atX, silent, { copies: [claim] })), "copy");
});

test("a member that has missed a move takes the addresses from one that serves", () => {
  const members = c.cluster!.members.map((one) => (one.id === b.id ? { ...one, ...claim } : one));
  const old = { ...b, cluster: { ...b.cluster!, leaderId: 0n } };
  const answers = answersOf([old, atX, { ...c, cluster: { ...c.cluster!, members } }]);
  const addressOf = (self: Report): unknown =>
    currentMembership(viewOf(self, answers)).members[1]!.peerUrls;
  assert.deepEqual(addressOf({ ...a, cluster: { ...a.cluster!, leaderId: 0n } }), atX.peerUrls);
  assert.deepEqual(addressOf(a), b.peerUrls);
});

test("an empty member ignores the copies that the members on its list know", () => {
  const accuser = { ...atX, copies: [{ id: a.id, peerUrls: a.peerUrls }] };
  const knowing = { ...a, copies: [claim] };
  const answers = answersForEmpty(empty("c", "abc"), answersOf([knowing, accuser]));
  assert.deepEqual(reportsOf(answers), [knowing]);
});

test("a report keeps its fields about copies on the wire", () => {
  const report = { ...a, copies: [claim], copyOfId: 7n, movedFrom: b.peerUrls, isExiting: true };
  assert.deepEqual(parseReport(encodeReport(report)), report);
});
