// Runs the doctor's checks.
import { counted, errorText, escapeForTerminal } from "../../base/index.ts";
import { Code, type Etcd, EtcdError } from "../../client/index.ts";
import { connectionFailureOf, HandshakeError } from "../../client/wire/index.ts";
import type { ClusterAccess } from "../../connection/index.ts";
import { type EndpointAnswer, namesOf, surveyMembers } from "../members/index.ts";
import { autopilotOf } from "./autopilot-findings.ts";
import { backupFindings, eventFindings, writesBackup } from "./backup-findings.ts";
import { checkCertificates } from "./certificate-findings.ts";
import {
  endpointFindings,
  leaderFindings,
  memberFindings,
  positionFindings,
  spaceFindings,
  versionFindings,
} from "./cluster-findings.ts";
import { quorumFindings } from "./quorum-findings.ts";
import { checkData } from "./data-findings.ts";
import { checkDeletions } from "./deletion-findings.ts";
import { type Finding, membersText, notApplicable, type Outcome, unchecked } from "./finding.ts";
import { listOf } from "./flag-findings.ts";
import { clockFindings, diskFindings, freeSpaceOf } from "./member-findings.ts";
import { canHeal, repairFindings, repairUnderWay } from "./repair-findings.ts";
import { checkRoles, type ReadRoles } from "./role-findings.ts";
import { checkRollouts, type ReadTroubles } from "./rollout-findings.ts";
import { checkSignOn, signOnTargets } from "./sign-on-findings.ts";
import { checkTraffic } from "./traffic-findings.ts";
import { unusedFindings } from "./unused-findings.ts";
import { answering, type Observation, observe } from "./observation.ts";
import { checkProgress } from "./progress-findings.ts";
import { type MemberMetrics, nodeVersionTexts, readMetrics, releaseOf } from "./pages.ts";
import { readMembers } from "./readings.ts";
import { type PlanPlainRestore, plainRestoreFindings } from "./plain-restore-findings.ts";
import { type CheckName, checkNames, type Report, reportOf } from "./report.ts";
import { fileFindings, restartOutcome } from "./restart-findings.ts";
import {
  checkStore,
  deferStarts,
  describeStore,
  type ReadBackupStorage,
} from "./store-findings.ts";

interface BackupStorage {
  readonly read: ReadBackupStorage;
  readonly planRestore: PlanPlainRestore;
}

export interface ExamineOptions {
  readonly access: ClusterAccess;
  /** Without it, the backup storage is not examined. */
  readonly storage?: BackupStorage | undefined;
  /** Without it, the roles of applications are not examined. */
  readonly readRoles?: ReadRoles | undefined;
  /** Without it, the machines of applications are not examined. */
  readonly readTroubles?: ReadTroubles | undefined;
  readonly skip?: readonly CheckName[];
}

type Checks = Record<CheckName, () => Outcome | Promise<Outcome>>;

/** Examines the cluster of `etcd`. It does not throw: each failure becomes a finding. */
export async function examine(etcd: Etcd, options: ExamineOptions): Promise<Report> {
  const checks = await checksOf(etcd, options);
  const chosen = checkNames.filter((name) => options.skip?.includes(name) !== true);
  const outcomes = chosen.map(async (name): Promise<[CheckName, Outcome]> => {
    try {
      return [name, await checks[name]()];
    } catch (error) {
      const what = `the check "${name}" could not run: ${errorText(error)}`;
      const remedy = isAboutCredentials(error)
        ? "log in as a user with the root role"
        : "resolve this error";
      return [
        name,
        { detail: "", findings: [unchecked(what, `${remedy}, and run the doctor again`)] },
      ];
    }
  });
  return reportOf(deferStarts(new Map(await Promise.all(outcomes))));
}

async function checksOf(etcd: Etcd, options: ExamineOptions): Promise<Checks> {
  const timeoutMs = options.access.commandTimeoutMs;
  try {
    const { members, otherEndpoints } = await surveyMembers(etcd, timeoutMs);
    const observation = await observe(etcd, members, timeoutMs);
    if (answering(observation.members).length === 0)
      throw new Error("no member reported its status");
    return await clusterChecks(etcd, options, observation, otherEndpoints);
  } catch (error) {
    return checksWithoutCluster(options, error);
  }
}

/** etcd rejects a wrong password and a missing user with InvalidArgument. */
const credentialCodes: readonly Code[] = [
  Code.InvalidArgument,
  Code.Unauthenticated,
  Code.PermissionDenied,
];

const isAboutCredentials = (error: unknown): boolean =>
  error instanceof EtcdError &&
  (credentialCodes.includes(error.code) || error.cause instanceof HandshakeError);

function adviceWithoutCluster(
  error: unknown,
  { lacksQuorum, hasPages }: { lacksQuorum: boolean; hasPages: boolean },
): string {
  if (lacksQuorum) {
    return "when auth is enabled, logging in requires a quorum; run the doctor again when the cluster has a quorum";
  }
  if (!hasPages && !(error instanceof Error && error.cause instanceof HandshakeError)) {
    return (
      "check that the members are running, and check --endpoints, --user and the TLS flags; " +
      "a member that was started without a quorum does not respond to clients"
    );
  }
  return isAboutCredentials(error)
    ? "members are running, so check --user and its password, or --cacert, --cert and --key"
    : "members are running, but are not serving requests; see the other findings, and check the members' logs";
}

async function checksWithoutCluster(
  { access, storage }: ExamineOptions,
  error: unknown,
): Promise<Checks> {
  // The metrics need no login, and a login needs a quorum.
  const answers = await Promise.all(
    access.endpoints.map(async (url) => {
      const name = escapeForTerminal(url);
      return {
        name,
        endpoint: url,
        page: await readMetrics({ name, isLeader: false }, url, access),
      };
    }),
  );
  const pages = answers.flatMap(({ page }) => (typeof page === "string" ? [] : page));
  const reachable = answers.filter(({ page }) => typeof page !== "string");
  const quorum = quorumFindings(answers);
  const reported = fileFindings(pages);
  const finding = unchecked(
    `cannot query any member: ${connectionFailureOf(error) ?? errorText(error)}`,
    adviceWithoutCluster(error, { lacksQuorum: Boolean(quorum), hasPages: pages.length > 0 }),
    quorum ? "note" : "critical",
  );
  const outcome = (): Outcome => ({ detail: "", findings: [finding] });
  return {
    ...(Object.fromEntries(checkNames.map((name) => [name, outcome])) as Checks),
    ...(quorum && {
      members: () => ({ detail: "based on the members' metrics", findings: quorum.members }),
      leader: () => ({ detail: "based on the members' metrics", findings: [quorum.leader] }),
    }),
    space: () => ({ detail: "", findings: [finding, ...freeSpaceOf(pages).findings] }),
    certificates: () => checkCertificates([], { pages, reported }, access),
    restart: () => ({ detail: "", findings: [finding, ...reported.all] }),
    "sign-on": async () => {
      // This needs no login, and may explain why the doctor's own token was refused.
      const { detail, findings } = await checkSignOn(reachable, access);
      return { detail, findings: [finding, ...findings] };
    },
    autopilot: () => {
      const { detail, findings } = autopilotOf(pages);
      return { detail, findings: [finding, ...findings] };
    },
    "backup-store": async () => ({
      detail: "",
      findings:
        storage === undefined
          ? [finding]
          : [
              finding,
              ...(await describeStore(storage.read)),
              ...(await plainRestoreFindings(storage.planRestore, [])),
            ],
    }),
    repairs: () => ({
      detail: "",
      findings: [finding, ...pages.flatMap((page) => repairUnderWay(page) ?? [])],
    }),
  };
}

async function clusterChecks(
  etcd: Etcd,
  { access, storage, skip, readRoles, readTroubles }: ExamineOptions,
  observation: Observation,
  otherEndpoints: readonly EndpointAnswer[],
): Promise<Checks> {
  const { members } = observation;
  const readings = await readMembers(members, otherEndpoints, access);
  const { pages, missing, silent, causes, repairs, reported, configured, freeSpace, limits } =
    readings;
  const readsStore = storage !== undefined && skip?.includes("backup-store") !== true;
  const present = membersText(namesOf(answering(members)));
  const releaseNames = listOf(pages.filter((page) => releaseOf(page) !== undefined));
  const byMetrics = (findings: readonly Finding[]): Outcome => ({
    detail: `read the metrics of ${membersText(listOf(pages))}`,
    findings: [...findings, ...missing],
  });
  return {
    members: () => ({
      detail: `${answering(members).length} of ${counted(members.length, "member")} responded`,
      findings: [...memberFindings(members, causes, pages), ...endpointFindings(otherEndpoints)],
    }),
    leader: () => ({
      detail: `asked ${present} who the leader is`,
      findings: [...leaderFindings(members), ...positionFindings(members)],
    }),
    progress: () => checkProgress(etcd, observation, access.commandTimeoutMs),
    data: () => checkData(etcd, observation, pages, access),
    space: () => ({
      detail: `checked the alarms and quotas of ${present}; ${freeSpace.detail}`,
      findings: [...spaceFindings(members), ...freeSpace.findings],
    }),
    versions: () => ({
      detail: [
        `read the etcd version of ${present}, and the Quorate release of ${membersText(releaseNames)}`,
        ...nodeVersionTexts(pages),
      ].join("; "),
      findings: versionFindings(members, pages),
    }),
    certificates: () => checkCertificates(members, { pages, reported }, access),
    clocks: () => byMetrics(pages.flatMap(clockFindings)),
    "sign-on": () => checkSignOn(signOnTargets(members), access),
    disks: () => byMetrics(pages.flatMap(diskFindings)),
    flags: async () => ({
      detail: configured.detail,
      findings: [...configured.findings, ...(await unusedFindings(etcd, readings.flags))],
    }),
    traffic: () => checkTraffic(etcd, answering(members), limits),
    repairs: () =>
      unless(
        !pages.some(canHeal),
        "no member reports repairs",
        byMetrics([...repairs, ...pages.flatMap(repairFindings)]),
      ),
    autopilot: () => autopilotOf([...pages, ...silent]),
    backup: () =>
      unless(
        !pages.some(writesBackup),
        "no member has backup flags",
        byMetrics([...backupFindings(pages), ...(readsStore ? [] : eventFindings(pages))]),
      ),
    "backup-store": () =>
      storage === undefined ? withoutStore(pages) : checkStorage(etcd, members, storage, access),
    roles: () => checkRoles(readRoles),
    rollouts: () => checkRollouts(readTroubles),
    deletions: () => checkDeletions(members, access),
    restart: () => restartOutcome(members, pages, restartFindings(readings)),
  };
}

async function checkStorage(
  etcd: Etcd,
  members: Observation["members"],
  storage: BackupStorage,
  { commandTimeoutMs }: ClusterAccess,
): Promise<Outcome> {
  const options = { readStore: storage.read, timeoutMs: commandTimeoutMs };
  const { detail, findings } = await checkStore(etcd, members, options);
  const peerUrls = members.flatMap(({ member }) => member.peerUrls);
  const ofRestore = await plainRestoreFindings(storage.planRestore, peerUrls);
  return { detail, findings: [...findings, ...ofRestore] };
}

const unless = (isAbsent: boolean, reason: string, outcome: Outcome): Outcome =>
  isAbsent && outcome.findings.length === 0 ? notApplicable(reason) : outcome;

/** What could keep a member from starting again. */
const restartFindings = ({
  reported,
  limits,
  configured,
  freeSpace,
}: Awaited<ReturnType<typeof readMembers>>): Finding[] => [
  ...reported.all,
  ...limits,
  ...configured.ofRestart,
  ...freeSpace.findings.filter(({ severity }) => severity === "critical"),
];

function withoutStore(pages: readonly MemberMetrics[]): Outcome {
  const detail = "no backup storage was specified";
  if (!pages.some(writesBackup)) return notApplicable(detail);
  const advice =
    "specify the backup storage with --dir or --s3-bucket, as you would for `quorate backup list`";
  return { detail, findings: [unchecked("the backup storage was not checked", advice, "note")] };
}
