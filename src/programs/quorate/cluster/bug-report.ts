// quorate bug-report: gathers what a maintainer needs into one folder. It reads no key.
import { mkdirSync, writeFileSync } from "node:fs";
import { arch, platform, release } from "node:os";
import { join } from "node:path";
import { errorText, escapeForTerminal } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { redactValue } from "../../../io/host/index.ts";
import { nodeClock } from "../../../io/host/node/index.ts";
import type { ClusterAccess } from "../../../connection/index.ts";
import { examine, readVariables } from "../../../admin/doctor/index.ts";
import { fetchPage, pageOptions, urlOf } from "../../../admin/metrics/index.ts";
import { profileSecondsMax, requestProfile } from "../../../server/debugging/index.ts";
import { gitSha, quorateVersion } from "../../../server/embed/index.ts";
import { withEtcd } from "../../../centre/command-support/index.ts";

/** A file of the report, and the function that gathers its contents. */
type Part = readonly [name: string, gather: () => Promise<string | Uint8Array>];

const json = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

export const bugReport = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, access) => {
    const profile = profilePart(call);
    const folder = makeFolder(call);
    const gather = async ([name, contents]: Part): Promise<string[]> => {
      try {
        writeFileSync(join(folder, name), await contents());
        return [];
      } catch (error) {
        return [`${name}: ${errorText(error)}`];
      }
    };
    // The profile comes first and alone, so that it shows the member's own work and not the doctor's.
    const missing = await gather(profile);
    const findings = async (): Promise<string> => {
      const report = await examine(etcd, { access, skip: ["data"] });
      if (!report.checks.some(({ result }) => result === "ok" || result === "found"))
        missing.push(`doctor.json: nothing was checked: ${report.findings[0]?.what}`);
      return json(report);
    };
    const parts: Part[] = [
      ["doctor.json", findings],
      ...access.endpoints.flatMap((endpoint, at) => memberParts(endpoint, at + 1, access)),
    ];
    const failures = await Promise.all(parts.map(gather));
    missing.push(...failures.flat());
    writeFileSync(join(folder, "summary.json"), json({ ...summaryOf(access), missing }));
    for (const line of missing) call.err(`not collected: ${escapeForTerminal(line)}\n`);
    call.out(`${escapeForTerminal(folder)}\n`);
    call.err(
      "The report contains no values or secrets, " +
        "but it includes member names, addresses, users and key prefixes.\n",
    );
    return missing.length === 0 ? 0 : 1;
  });

function profilePart({ flags }: Call): Part {
  const [dataDirectory, seconds] = [flags.string("data-dir"), flags.durationMs("duration") / 1000];
  if (seconds < 1 || seconds > profileSecondsMax)
    throw new ExitError(128, `--duration must be between 1s and ${profileSecondsMax}s`);
  const gather = async (): Promise<Uint8Array> => {
    if (dataDirectory === "") throw new Error("run this on the member's machine, with --data-dir");
    return requestProfile(dataDirectory, seconds, nodeClock);
  };
  return ["cpu.pprof", gather];
}

function makeFolder({ flags }: Call): string {
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const folder = flags.string("output") || `quorate-report-${time}`;
  try {
    mkdirSync(folder, { mode: 0o700 });
  } catch (error) {
    throw new ExitError(1, `cannot create a new directory for the report: ${errorText(error)}`);
  }
  return folder;
}

function memberParts(endpoint: string, number: number, access: ClusterAccess): Part[] {
  const page = async (path: string): Promise<string> => {
    const { status, text } = await fetchPage(urlOf(endpoint, access), path, pageOptions(access));
    if (status !== 200) throw new Error(`${path} returned status ${status}`);
    return text;
  };
  const settings = async (): Promise<string> => {
    const variables = await readVariables(endpoint, access);
    if (typeof variables === "string") throw new Error(variables);
    if (variables.settings === undefined) throw new Error("this server does not report them");
    return json(Object.fromEntries(variables.settings));
  };
  return [
    [`endpoint-${number}-version.json`, () => page("/version")],
    [`endpoint-${number}-settings.json`, settings],
    [`endpoint-${number}-metrics.txt`, () => page("/metrics")],
  ];
}

/** The members' own versions are in their metrics, as `quorate_build_info`. */
const summaryOf = ({ endpoints }: ClusterAccess): object => ({
  time: new Date().toISOString(),
  command: { quorate: quorateVersion(), commit: gitSha, node: process.versions.node },
  system: `${platform()} ${release()} ${arch()}`,
  endpoints: endpoints.map((endpoint) => redactValue("endpoint", endpoint)),
});
