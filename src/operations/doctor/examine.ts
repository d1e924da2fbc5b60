// Runs the doctor's checks.
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import { errorText, escapeForTerminal } from "../../base/index.ts";
import { Code, type Etcd, EtcdError } from "../../client/index.ts";
import { connectionFailureOf, HandshakeError } from "../../client/wire/index.ts";
import type { ClusterAccess } from "../connection/index.ts";
import {
  type EndpointAnswer,
  nameOf,
  namesOf,
  type SeenMember,
  surveyMembers,
} from "../members/index.ts";
import { type Metrics, urlOf } from "../metrics/index.ts";
import { backupFindings, eventFindings, writesBackup } from "./backup-findings.ts";
import {
  endpointFindings,
  leaderFindings,
  memberFindings,
  positionFindings,
  quorumFindings,
  spaceFindings,
  versionFindings,
} from "./cluster-findings.ts";
import { checkData } from "./data-findings.ts";
import { type Finding, notApplicable, type Outcome, type Severity, unchecked } from "./finding.ts";
import { checkFlags } from "./flag-findings.ts";
import {
  canHeal,
  checkTraffic,
  clockFindings,
  diskFindings,
  freeSpaceOf,
  repairFindings,
  repairUnderWay,
} from "./member-findings.ts";
import { answering, checkProgress, type Observation, observe } from "./observation.ts";
import { type MemberMetrics, readMetrics } from "./pages.ts";
import { type CheckName, checkNames, type Report, reportOf } from "./report.ts";
import { checkStore, describeStore, type ReadStore } from "./store-findings.ts";

export interface ExamineOptions {
  readonly access: ClusterAccess;
  /** Without it the backup store is not examined. */
  readonly readStore?: ReadStore | undefined;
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
      return [
        name,
        { detail: "", findings: [unchecked(what, "remove the cause, and run the doctor again")] },
      ];
    }
  });
  return reportOf(new Map(await Promise.all(outcomes)));
}

async function checksOf(etcd: Etcd, options: ExamineOptions): Promise<Checks> {
  const timeoutMs = options.access.commandTimeoutMs;
  try {
    const { members, otherEndpoints } = await surveyMembers(etcd, timeoutMs);
    const observation = await observe(etcd, members, timeoutMs);
    if (answering(observation.members).length === 0)
      throw new Error("none of them gives its status");
    return await clusterChecks(etcd, options, observation, otherEndpoints);
  } catch (error) {
    return checksWithoutCluster(options, error);
  }
}

/** etcd answers a wrong password and a missing user with InvalidArgument. */
const credentialCodes: readonly Code[] = [
  Code.InvalidArgument,
  Code.Unauthenticated,
  Code.PermissionDenied,
];

const isAboutCredentials = (error: unknown): boolean =>
  error instanceof EtcdError &&
  (credentialCodes.includes(error.code) || error.cause instanceof HandshakeError);

async function checksWithoutCluster(
  { access, readStore }: ExamineOptions,
  error: unknown,
): Promise<Checks> {
  // The metrics need no login, and a login needs a quorum.
  const answers = await Promise.all(
    access.endpoints.map(async (url) => {
      const name = escapeForTerminal(url);
      return { name, page: await readMetrics({ name, isLeader: false }, url, access) };
    }),
  );
  const pages = answers.flatMap(({ page }) => (typeof page === "string" ? [] : page));
  const quorum = quorumFindings(answers);
  const whileRunning = isAboutCredentials(error)
    ? "members run, so check --user and its password, or --cert and --key"
    : "members run, but do not serve: see the other findings, and the members' logs";
  const advice = quorum
    ? "with auth on, a login needs a quorum; run the doctor again when there is one"
    : pages.length > 0
      ? whileRunning
      : "check that members run, and check --endpoints, --user and the TLS flags; " +
        "a member that was started without a quorum answers no client";
  const finding = unchecked(
    `no member can be asked: ${connectionFailureOf(error) ?? errorText(error)}`,
    advice,
    quorum ? "note" : "critical",
  );
  const outcome = (): Outcome => ({ detail: "", findings: [finding] });
  return {
    ...(Object.fromEntries(checkNames.map((name) => [name, outcome])) as Checks),
    ...(quorum && {
      members: () => ({ detail: "by their metrics", findings: quorum.members }),
      leader: () => ({ detail: "by the metrics", findings: [quorum.leader] }),
    }),
    space: () => ({ detail: "", findings: [finding, ...freeSpaceOf(pages).findings] }),
    certificates: () => checkCertificates([], access),
    autopilot: async () => {
      const { detail, findings } = await checkAutopilot([], access.endpoints, access);
      return { detail, findings: [finding, ...findings] };
    },
    "backup-store": async () => ({
      detail: "",
      findings:
        readStore === undefined ? [finding] : [finding, ...(await describeStore(readStore))],
    }),
    repairs: () => ({
      detail: "",
      findings: [finding, ...pages.flatMap((page) => repairUnderWay(page) ?? [])],
    }),
  };
}

async function clusterChecks(
  etcd: Etcd,
  { access, readStore, skip }: ExamineOptions,
  observation: Observation,
  otherEndpoints: readonly EndpointAnswer[],
): Promise<Checks> {
  const { members } = observation;
  const [{ pages, missing }, repairs] = await Promise.all([
    readAllMetrics(members, access),
    repairsUnderWay(members, access),
  ]);
  const readsStore = readStore !== undefined && skip?.includes("backup-store") !== true;
  const present = namesOf(answering(members));
  const pageNames = pages
    .map(({ name }) => name)
    .toSorted()
    .join(", ");
  const byMetrics = (findings: readonly Finding[]): Outcome => ({
    detail: pageNames,
    findings: [...findings, ...missing],
  });
  const unless = (isAbsent: boolean, reason: string, outcome: Outcome): Outcome =>
    isAbsent && outcome.findings.length === 0 ? notApplicable(reason) : outcome;
  return {
    members: () => ({
      detail: `${answering(members).length} of ${members.length} answer`,
      findings: [...memberFindings(members, repairs), ...endpointFindings(otherEndpoints)],
    }),
    leader: () => ({
      detail: `as seen by ${present}`,
      findings: [...leaderFindings(members), ...positionFindings(members)],
    }),
    progress: () => checkProgress(etcd, observation, access.commandTimeoutMs),
    data: () => checkData(etcd, observation, pages, access),
    space: () => {
      const { detail, findings } = freeSpaceOf(pages);
      return {
        detail: `alarms and quotas of ${present}; ${detail}`,
        findings: [...spaceFindings(members), ...findings],
      };
    },
    versions: () => ({ detail: present, findings: versionFindings(members) }),
    certificates: () => checkCertificates(members, access),
    clocks: () => byMetrics(pages.flatMap(clockFindings)),
    disks: () => byMetrics(pages.flatMap(diskFindings)),
    flags: () => checkFlags(answering(members), pages, access),
    traffic: () => checkTraffic(etcd, answering(members), pages),
    repairs: () =>
      unless(
        !pages.some(canHeal),
        "no member reports repairs",
        byMetrics([...repairs.values(), ...pages.flatMap(repairFindings)]),
      ),
    autopilot: () => checkAutopilot(pages, silentEndpoints(members, otherEndpoints), access),
    backup: () =>
      unless(
        !pages.some(writesBackup),
        "no member has backup flags",
        byMetrics([...backupFindings(pages), ...(readsStore ? [] : eventFindings(pages))]),
      ),
    "backup-store": () =>
      readStore === undefined
        ? withoutStore(pages)
        : checkStore(etcd, members, { readStore, timeoutMs: access.commandTimeoutMs }),
  };
}

const silentEndpoints = (
  members: readonly SeenMember[],
  others: readonly EndpointAnswer[],
): string[] =>
  [...members, ...others].flatMap(({ endpoint, status }) =>
    status === undefined && endpoint !== undefined ? [endpoint] : [],
  );

function withoutStore(pages: readonly MemberMetrics[]): Outcome {
  const detail = "no store was named";
  if (!pages.some(writesBackup)) return notApplicable(detail);
  const advice = "name it with --dir or --s3-bucket, as for `quorate backup list`";
  return { detail, findings: [unchecked("the backup store was not examined", advice, "note")] };
}

async function readAllMetrics(
  members: readonly SeenMember[],
  access: ClusterAccess,
): Promise<{ pages: MemberMetrics[]; missing: Finding[] }> {
  const pages: MemberMetrics[] = [];
  const missing: Finding[] = [];
  const answers = answering(members).map(async ({ member, endpoint, isLeader }) => {
    const name = nameOf(member);
    return { name, page: await readMetrics({ name, isLeader }, endpoint, access) };
  });
  for (const { name, page } of await Promise.all(answers)) {
    if (typeof page !== "string") pages.push(page);
    else {
      const what = `does not show /metrics, so its clock, disk, repairs and backup are unknown: ${page}`;
      const advice =
        "check them yourself; --skip clocks,disks,flags,repairs,backup leaves them out";
      missing.push({ ...unchecked(what, advice), member: name });
    }
  }
  return { pages, missing };
}

async function repairsUnderWay(
  members: readonly SeenMember[],
  access: ClusterAccess,
): Promise<Map<bigint, Finding>> {
  const repairs = new Map<bigint, Finding>();
  await Promise.all(
    members.map(async ({ member, endpoint, status }) => {
      if (status !== undefined || endpoint === undefined) return;
      const page = await readMetrics({ name: nameOf(member), isLeader: false }, endpoint, access);
      const repair = typeof page === "string" ? undefined : repairUnderWay(page);
      if (repair !== undefined) repairs.set(member.id, repair);
    }),
  );
  return repairs;
}

// Checks the expiry of the certificates that members serve, and of the command's own.
const dayMs = 86_400_000;

async function checkCertificates(
  members: readonly SeenMember[],
  access: ClusterAccess,
): Promise<Outcome> {
  const { endpoints, tls, commandTimeoutMs } = access;
  const advertised = members.flatMap(({ member, endpoint }) =>
    member.peerUrls.concat(endpoint ?? []),
  );
  const urls = [
    ...new Set([...endpoints, ...advertised].map((endpoint) => urlOf(endpoint, access))),
  ].filter((url) => /^(?:https|unixs):/.test(url));
  const files = [tls?.cert, tls?.cacert].filter(Boolean);
  if (urls.length + files.length === 0) return notApplicable("no URL uses TLS");
  const served = await Promise.all(
    urls.map((url) => servedCertificateFindings(url, commandTimeoutMs)),
  );
  return {
    detail: [...urls, ...files].join(", "),
    findings: [
      ...served.flat(),
      ...fileCertificateFindings(tls?.cert ?? "", "chain"),
      ...fileCertificateFindings(tls?.cacert ?? "", "authorities"),
    ],
  };
}

async function servedCertificateFindings(url: string, timeoutMs: number): Promise<Finding[]> {
  const isTcp = url.startsWith("https://") && URL.canParse(url);
  const end = isTcp ? await servedEnd(new URL(url), timeoutMs) : undefined;
  if (end !== undefined) return endFindings(`the certificate of ${url}`, end);
  const what = `the certificate of ${url} cannot be read from here`;
  return [unchecked(what, "run the doctor on a member's machine", "note")];
}

/** Findings for a file of --cert or --cacert. A bundle of authorities is good until its last one ends. */
function fileCertificateFindings(path: string, kind: "chain" | "authorities"): Finding[] {
  if (path === "") return [];
  const blocks = readFileSync(path, "utf8").match(
    /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g,
  );
  if (blocks === null) return [unchecked(`${path} holds no PEM certificate`, "check the file")];
  const ends = blocks.map((block) => Date.parse(new X509Certificate(block).validTo));
  return endFindings(
    `the certificate in ${path}`,
    kind === "chain" ? Math.min(...ends) : Math.max(...ends),
  );
}

/** Nothing is sent, so nothing is verified: an expired certificate must be readable, too. */
function servedEnd({ hostname, port }: URL, timeout: number): Promise<number | undefined> {
  return new Promise((resolve) => {
    const host = hostname.replaceAll(/[[\]]/g, "");
    const socket = connect({ host, port: Number(port || 443), timeout, rejectUnauthorized: false });
    const end = (endMs?: number): void => {
      socket.destroy();
      resolve(endMs);
    };
    socket.on("secureConnect", () => end(Date.parse(socket.getPeerCertificate().valid_to)));
    for (const event of ["error", "timeout", "close"]) socket.on(event, () => end());
  });
}

function endFindings(subject: string, endMs: number): Finding[] {
  const days = Math.floor((endMs - Date.now()) / dayMs);
  if (days >= 30) return [];
  const what = days < 0 ? `${subject} has expired` : `${subject} ends in ${days} days`;
  const advice = "renew the file: members read their own at each handshake";
  return [{ severity: days < 7 ? "critical" : "warning", what, advice }];
}

// Reports what the autopilot waits for (docs/autopilot.md), from the metrics of Quorate's members.
const severities = new Map<string | undefined, Severity>([
  ["quorum-lost", "critical"],
  ["no-quorum", "critical"],
  ["conflict", "critical"],
  ["catching-up", "note"],
]);

/** Several members often wait for the same thing. It is listed once. */
export function autopilotFindings(pages: readonly Metrics[]): Finding[] {
  const waits = pages.flatMap((page) => page.labelsOf("quorate_autopilot_waiting"));
  const findings = waits.map(({ reason, what = "", advice = "" }) => ({
    severity: severities.get(reason) ?? "warning",
    what: `the autopilot waits: ${escapeForTerminal(what)}`,
    advice: escapeForTerminal(advice),
  }));
  return [...new Map(findings.map((finding) => [finding.what, finding])).values()];
}

/** Reads `endpoints` beside `pages`. A member that waits gives no status, but serves its metrics. */
export async function checkAutopilot(
  pages: readonly MemberMetrics[],
  endpoints: readonly string[],
  access: ClusterAccess,
): Promise<Outcome> {
  const read = [...new Set(endpoints)].map((endpoint) =>
    readMetrics({ name: escapeForTerminal(endpoint), isLeader: false }, endpoint, access),
  );
  const piloted = [...pages, ...(await Promise.all(read))]
    .filter((page) => typeof page !== "string")
    .filter(({ metrics }) => metrics.value("quorate_autopilot_changes_total") !== undefined);
  if (piloted.length === 0) return notApplicable("no member reports an autopilot");
  const names = piloted.map(({ name }) => name).toSorted();
  const findings = autopilotFindings(piloted.map(({ metrics }) => metrics));
  return { detail: names.join(", "), findings };
}
