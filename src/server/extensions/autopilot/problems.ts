// Finds what only an operator can fix: absent members, wrong flags, and other clusters.
import { id64Hex } from "../../../base/index.ts";
import { replacerOf } from "./lineage.ts";
import { isListed, listText, type Report } from "./report.ts";
import { type Answers, reportsOf } from "./survey.ts";
import { type MemberObservation, namesOf } from "./member-observations.ts";
import { differentDataWait, replacedWait, wait, type Wait } from "./waits.ts";

/** `self` is the report of a running member, and `members` are those of its cluster. */
export function findProblems(
  self: Report,
  answers: Answers,
  members: readonly MemberObservation[],
): Wait[] {
  const reports = reportsOf(answers);
  return [
    ...otherClusters(self, reports),
    ...absentees(self, answers, members),
    ...namesakes(members),
    ...differingLists(self, members),
  ];
}

/**
 * Reports members of other clusters that share names with this one. Once the smaller side has
 * stopped serving, it reports a split with more detail.
 */
function otherClusters(self: Report, reports: readonly Report[]): Wait[] {
  return reports.flatMap((report) => {
    const { name, cluster } = report;
    if (cluster === undefined || cluster.clusterId === self.cluster!.clusterId) return [];
    if (!isListed(self.list, name) && !isListed(cluster.members, self.name)) return [];
    if (replacerOf(report, [self]) !== undefined)
      return replacedWait(
        report,
        `${name} is running with data that a recovery has replaced`,
        self,
      );
    return differentDataWait(`${name} and ${self.name} belong to different clusters`);
  });
}

function absentees(self: Report, answers: Answers, members: readonly MemberObservation[]): Wait[] {
  const reports = reportsOf(answers);
  const misplaced = [...answers].flatMap(([url, { report }]) =>
    report === undefined || [self, ...reports].some(({ id }) => id === report.id)
      ? []
      : { url, ...report },
  );
  const waits = misplaced.map(({ name, url, peerUrls }) => {
    const what = `${name} responds at ${url}, but not at its advertised URL ${peerUrls.join(",")}`;
    return wait("member-absent", what, "correct its --initial-advertise-peer-urls");
  });
  const silent = members.filter(({ presence }) => presence === "silent");
  for (const { member } of silent.filter((one) => one.member.name === "")) {
    const what = `the member at ${member.peerUrls.join(",")} was added but has never started`;
    const advice = `start it, or run: etcdctl member remove ${id64Hex(member.id)}`;
    waits.push(wait("member-absent", what, advice, advice));
  }
  const absent = [
    ...silent.filter(({ member }) => member.name !== ""),
    ...self.list.filter(({ name }) => ![...members, ...reports].some((one) => one.name === name)),
  ].filter(({ name }) => !misplaced.some((one) => one.name === name));
  if (absent.length === 0) return waits;
  const what = `these members are not responding: ${namesOf(absent)}`;
  const advice = "start them with --quorate-autopilot, or remove them from --initial-cluster";
  return [...waits, wait("member-absent", what, advice)];
}

function namesakes(members: readonly MemberObservation[]): Wait[] {
  return members.flatMap((one) => {
    const { name, report } = one;
    const first = members.find((other) => other.report?.name === name);
    if (report === undefined || first === one) return [];
    const urls = [...first!.report!.peerUrls, ...report.peerUrls].join(", ");
    return wait(
      "conflict",
      `two members are named ${name}: ${urls}`,
      "change the --name of one of them",
    );
  });
}

function differingLists(self: Report, members: readonly MemberObservation[]): Wait[] {
  const reports = members.flatMap(({ report }) => (report?.isStopping ? [] : (report ?? [])));
  const others = reports.filter(({ list }) => listText(list) !== listText(self.list));
  if (others.length === 0 || self.isStopping) return [];
  const what = `the --initial-cluster of ${self.name} differs from that of ${namesOf(others)}`;
  const alone = reports.find(({ name, list }) => list.every((one) => one.name === name));
  const risk =
    alone === undefined
      ? ""
      : `. ${alone.name} lists only itself: on an empty disk, ` +
        "it would bootstrap a second cluster if the others are down";
  return [
    wait("lists-differ", what, `restart each member with the intended --initial-cluster${risk}`),
  ];
}
