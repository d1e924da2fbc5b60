import { errorText, shownJson } from "../../../base/index.ts";
import type { Etcd } from "../../../client/index.ts";
import {
  backupFindings,
  clusterFindings,
  type ConfiguredMember,
  fileCertificateFindings,
  type Finding,
  flagFindings,
  memberFindings,
  type MemberMetrics,
  servedCertificateFindings,
  severities,
} from "../../../operations/doctor/index.ts";
import type { Call } from "../../command-line/index.ts";
import { fetchMetrics, type Settings } from "../../etcdctl/cluster/index.ts";
import { withEtcd } from "../cluster.ts";
import { nameOf, type SeenMember, seenMembers } from "../../../operations/members/index.ts";
import { shownText } from "../../../operations/values/index.ts";

/** The exit codes that Nagios and its successors expect. */
const exitCodes = { critical: 2, warning: 1, note: 0 } as const;

export const doctor = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, settings) => {
    const found = await examine(etcd, settings);
    found.sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
    if (call.flags.bool("json")) call.out(`${shownJson(found)}\n`);
    else for (const finding of found) call.out(textOf(finding));
    if (found.length === 0) call.err("nothing to do\n");
    return exitCodes[found[0]?.severity ?? "note"];
  });

/** Needs no quorum and writes nothing to the log. */
async function examine(etcd: Etcd, settings: Settings): Promise<Finding[]> {
  const found: Finding[] = [];
  let members: SeenMember[] = [];
  try {
    members = await seenMembers(etcd, settings.commandTimeoutMs);
    found.push(...clusterFindings(members));
  } catch (error) {
    const what = `no member can be asked: ${errorText(error)}`;
    const advice = "check that members run, and check --endpoints, --user and the TLS flags";
    found.push({ severity: "critical", what, advice });
  }
  return [
    ...found,
    ...(await certificateFindings(members, settings)),
    ...(await httpFindings(members, settings)),
  ];
}

const urlOf = (endpoint: string, { tls }: Settings): string =>
  /^(?:https?|unixs?):/.test(endpoint)
    ? endpoint
    : `${tls === undefined ? "http" : "https"}://${endpoint}`;

async function certificateFindings(
  members: readonly SeenMember[],
  settings: Settings,
): Promise<Finding[]> {
  const { endpoints, tls, commandTimeoutMs } = settings;
  const told = members.flatMap(({ member, endpoint }) => member.peerUrls.concat(endpoint ?? []));
  const urls = new Set([...endpoints, ...told].map((endpoint) => urlOf(endpoint, settings)));
  const served = await Promise.all(
    [...urls].map((url) => servedCertificateFindings(url, commandTimeoutMs)),
  );
  return [
    ...served.flat(),
    ...fileCertificateFindings(tls?.cert ?? "", "chain"),
    ...fileCertificateFindings(tls?.cacert ?? "", "authorities"),
  ];
}

/** What /metrics and /debug/vars show. */
async function httpFindings(
  members: readonly SeenMember[],
  settings: Settings,
): Promise<Finding[]> {
  const found: Finding[] = [];
  const configured: ConfiguredMember[] = [];
  const metrics: MemberMetrics[] = [];
  for (const { member, endpoint, status, isLeader } of members) {
    if (status === undefined || endpoint === undefined) continue;
    const [name, url] = [nameOf(member), urlOf(endpoint, settings)];
    try {
      if (url.startsWith("unix")) throw new Error("it was asked at a unix socket");
      const askedMs = Date.now();
      const answer = await fetchMetrics(url, settings.tls);
      found.push(...memberFindings(name, answer, { askedMs, answeredMs: Date.now() }));
      metrics.push({ member: name, isLeader, text: answer.text, nowMs: answer.clockMs ?? askedMs });
      const variables = await fetchMetrics(url, settings.tls, "/debug/vars");
      const { cmdline = [] } = JSON.parse(variables.text) as { cmdline?: string[] };
      configured.push({ name, commandLine: cmdline, metrics: answer.text });
    } catch (error) {
      const what = `does not show /metrics or /debug/vars: ${errorText(error)}`;
      found.push({
        severity: "note",
        member: name,
        what,
        advice: "check its disk, clock and flags yourself",
      });
    }
  }
  return [...found, ...flagFindings(configured), ...backupFindings(metrics)];
}

const textOf = ({ severity, member, what, advice }: Finding): string =>
  `${severity}: ${member === undefined ? "" : `${member} `}${shownText(what)}\n  → ${advice}\n`;
