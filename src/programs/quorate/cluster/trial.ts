import { resolve } from "node:path";
import { escapeForTerminal, humanSize } from "../../../base/index.ts";
import { nodeClock } from "../../../io/host/node/index.ts";
import {
  checkTrial,
  planTrial,
  runTrial,
  type TrialOptions,
  type TrialReport,
  versionWarnings,
} from "../../../admin/trial/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { interruption } from "../../../terminal/connection/index.ts";
import { withEtcd } from "../../../centre/command-support/index.ts";
import { isJson, jsonLine, withConnection } from "../../../terminal/printing/index.ts";

const peerFlagNames = [
  "listen-peer-urls",
  "peer-cert-file",
  "peer-key-file",
  "peer-client-cert-file",
  "peer-client-key-file",
  "peer-trusted-ca-file",
];
const exitCodes = { equal: 0, unknown: 1, different: 2 } as const;

export const trial = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, access) => {
    const options = { ...optionsOf(call), access };
    const plan = await planTrial(etcd, options);
    const say = isJson(call) ? call.err : call.out;
    say(`The trial will:\n${plan.steps.map((step) => `- ${escapeForTerminal(step)}\n`).join("")}`);
    for (const warning of await versionWarnings(etcd, plan.members))
      call.err(`warning: ${withConnection(call, warning)}\n`);
    if (call.flags.bool("dry-run")) return checkTrial(etcd, plan, options);
    // The learner must be removed even if the terminal closes, or Ctrl-C terminates the reader of a
    // pipe.
    using _ = call.trapSignals?.();
    const signal = interruption(["SIGINT", "SIGTERM", "SIGHUP"]);
    const hooks = { signal, progress: (text: string) => call.err(`${text}\n`) };
    // Force the exit, because a learner that never became ready cannot be stopped. The timer is
    // unreferenced, so it fires only in that case.
    const report = await runTrial(etcd, plan, options, hooks).finally(() =>
      nodeClock.after(2000, () => process.exit(process.exitCode ?? 1)),
    );
    call.out(isJson(call) ? jsonLine(report) : textOf(report));
    return exitCodes[report.result];
  });

function optionsOf({ flags }: Call): Omit<TrialOptions, "access"> {
  const peerUrl = flags.string("peer-url");
  if (!/^https?:\/\/[^/\s,@]+:\d+$/.test(peerUrl))
    throw new ExitError(
      128,
      "--peer-url must be the URL at which the members can reach this machine, such as http://10.0.0.9:2390",
    );
  const [durationMs, joinTimeoutMs] = [
    flags.durationMs("duration"),
    flags.durationMs("join-timeout"),
  ];
  if (durationMs < 0 || joinTimeoutMs <= 0)
    throw new ExitError(
      128,
      "--duration must not be negative, and --join-timeout must be positive",
    );
  const peerFlags = Object.fromEntries(peerFlagNames.map((name) => [name, flags.string(name)]));
  const hasCa = flags.string("peer-trusted-ca-file") !== "";
  return {
    peerUrl,
    durationMs,
    joinTimeoutMs,
    dataDirectory: resolve(flags.string("data-dir") || "quorate-trial.etcd"),
    peerFlags: {
      ...peerFlags,
      "peer-client-cert-auth": String(hasCa),
      "peer-auto-tls": String(flags.bool("peer-auto-tls")),
    },
  };
}

function textOf({ result, comparisons, flags, usage, problem }: TrialReport): string {
  const lines = [
    "the learner is removed",
    ...(problem === undefined ? [] : [`the trial ended early: ${problem}`]),
    ...flags.map(
      ({ member, result: verdict, detail }) => `flags of ${member}: ${verdict}: ${detail}`,
    ),
    ...usage.map(({ member, cpuSeconds, residentBytes }) => {
      const memory = residentBytes === undefined ? "unknown" : humanSize(residentBytes);
      return `${member}: processor ${cpuSeconds?.toFixed(2) ?? "unknown"} s, memory ${memory}`;
    }),
    `data: ${result}, after ${comparisons.length} comparison${comparisons.length === 1 ? "" : "s"}`,
  ];
  return lines.map((line) => `${escapeForTerminal(line)}\n`).join("");
}
