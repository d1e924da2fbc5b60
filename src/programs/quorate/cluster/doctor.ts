import { escapeForTerminal, terminalSafeJson, variableOfFlag } from "../../../base/index.ts";
import { readDifferingRoles } from "../../../centre/access/index.ts";
import { readTroubles } from "../../../centre/delivery/index.ts";
import {
  type Check,
  type CheckName,
  checkNames,
  examine,
  type Finding,
} from "../../../admin/doctor/index.ts";
import { inspectNamedStore, planPlainRestore } from "../backup/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { withEtcd } from "../../../centre/command-support/index.ts";
import { withConnection } from "../../../terminal/printing/index.ts";

/** The exit codes that Nagios and its successors expect. */
const exitCodes = { critical: 2, warning: 1, note: 0 } as const;

export const doctor = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, access) => {
    const storage = namesStore(call)
      ? {
          read: (clusterId?: string) => inspectNamedStore(call, access, clusterId),
          planRestore: (peerUrls: readonly string[]) => planPlainRestore(call, peerUrls),
        }
      : undefined;
    const report = await examine(etcd, {
      access,
      storage,
      readRoles: () => readDifferingRoles(etcd),
      readTroubles: () => readTroubles(etcd),
      skip: skippedChecks(call),
    });
    const { findings, checks } = report;
    if (call.flags.string("write-out") === "json") call.out(`${terminalSafeJson(report)}\n`);
    else if (call.flags.bool("json")) call.out(`${terminalSafeJson(findings)}\n`);
    else {
      call.err(`${checks.map(checkText).join("")}\n`);
      for (const finding of findings) call.out(findingText(call, finding));
    }
    if (findings.length === 0) call.err("nothing to do\n");
    return exitCodes[findings[0]?.severity ?? "note"];
  });

const namesStore = ({ flags, environment }: Call): boolean =>
  ["dir", "s3", "s3-bucket", "s3-endpoint"].some(
    (name) => flags.isChanged(name) || Boolean(environment[variableOfFlag(name, "QUORATE_BACKUP")]),
  );

const skippedChecks = ({ flags }: Call): CheckName[] =>
  flags.strings("skip").map((word) => {
    const name = checkNames.find((one) => one === word);
    if (name !== undefined) return name;
    throw new ExitError(
      128,
      `--skip accepts ${checkNames.join(", ")}; got ${terminalSafeJson(word)}`,
    );
  });

const checkText = ({ name, result, detail }: Check): string =>
  `${`${name.padEnd(14)}${(result === "found" ? "see below" : result).padEnd(16)}${escapeForTerminal(detail)}`.trimEnd()}\n`;

const findingText = (call: Call, { severity, member, what, advice }: Finding): string =>
  `${severity}: ${member === undefined ? "" : `${member} `}${escapeForTerminal(what)}\n  → ${withConnection(call, advice)}\n`;
