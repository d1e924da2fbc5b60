import { errorText, escapeForTerminal, variableOfFlag } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { OperationError } from "../../../connection/index.ts";
import {
  argumentsOf,
  type MemberSettings,
  readMemberSettings,
  settingsOfFlags,
} from "../../../admin/member-settings/index.ts";
import { checkMigration, type MigrationReport } from "../../../admin/migrate/index.ts";
import { isJson, jsonLine, withConnection } from "../../../terminal/printing/index.ts";
import { withEtcd } from "../../../centre/command-support/index.ts";

const ways: Readonly<Record<MigrationReport["way"], readonly [exitCode: number, text: string]>> = {
  rolling: [0, "swap one member at a time"],
  single: [0, "stop the only member, and start Quorate in its place"],
  done: [0, "none is needed, because every member runs Quorate"],
  stopped: [1, "stop all members, and start all of them as Quorate"],
  blocked: [2, "none yet; fix the blockers first"],
  unknown: [3, "unknown, because the check could not see enough"],
};

export async function check(call: Call): Promise<number | void> {
  const { flags, environment } = call;
  const local = {
    settings: await settingsOf(call),
    dataDirectory: flags.string("data-dir") || undefined,
    walDirectory: flags.string("wal-dir") || undefined,
  };
  const finish = (report: MigrationReport): number => {
    call.out(isJson(call) ? jsonLine(report) : withConnection(call, textOf(report)));
    return ways[report.way][0];
  };
  const namesCluster = ["endpoints", "discovery-srv"].some(
    (name) => flags.isChanged(name) || Boolean(environment[variableOfFlag(name, "ETCDCTL")]),
  );
  if (!namesCluster && (local.settings ?? local.dataDirectory) !== undefined)
    return finish(await checkMigration({ ...local, cluster: undefined }));
  try {
    return await withEtcd(call, async (etcd, access) =>
      finish(await checkMigration({ ...local, cluster: { etcd, access } })),
    );
  } catch (error) {
    // Exit with 128, so that an error such as an unreadable certificate is not mistaken for a
    // verdict.
    throw new ExitError(128, errorText(error));
  }
}

async function settingsOf(call: Call): Promise<MemberSettings | undefined> {
  const [path, words] = [call.flags.string("settings"), call.arguments];
  if (words.length !== 0 && call.countAtDash !== 0)
    throw new ExitError(128, "pass a file with --settings, and put etcd's own flags after --");
  try {
    // A container's command begins with the program.
    const argv = words[0]?.startsWith("-") === false ? argumentsOf(words, "the command") : words;
    if (path === "") return words.length === 0 ? undefined : settingsOfFlags(argv);
    const settings = await readMemberSettings(path);
    return { ...settings, argv: [...settings.argv, ...argv] };
  } catch (error) {
    throw error instanceof OperationError ? new ExitError(128, error.message) : error;
  }
}

function textOf(report: MigrationReport): string {
  const { way, likelyWay, versions, concerns } = report;
  const section = (
    title: string,
    items: readonly string[],
    mark = (_at: number) => "-",
  ): string[] =>
    items.length === 0 ? [] : ["", `${title}:`, ...items.map((item, at) => `${mark(at)} ${item}`)];
  const lines = [
    ...(versions.length === 0 ? [] : [`etcd: ${versions.join(", ")}`]),
    `safe way: ${ways[way][1]}`,
    ...(likelyWay === undefined
      ? []
      : [`likely way, based on what could be checked: ${ways[likelyWay][1]}`]),
    ...(concerns.length === 0 ? [] : [""]),
    ...concerns.flatMap(({ kind, what, advice }) => [`${kind}: ${what}`, `  → ${advice}`]),
    ...section("Steps", report.steps, (at) => `${at + 1}.`),
    ...section("Rollback", report.wayBack),
    ...section("What clients will notice", report.clientChanges),
    ...section("Not checked", report.unseen),
  ];
  return lines.map((line) => `${escapeForTerminal(line)}\n`).join("");
}
