// `quorate recover`.
import { memberFlagPrefix, storeFlags } from "../../../backup/flags/index.ts";
import { variableOfFlag } from "../../../base/index.ts";
import { type Call, UsageError } from "../../../io/command-line/index.ts";
import {
  groupedAdviceLines,
  lockSettings,
  refuse,
  requireRoot,
  throwRefusal,
} from "../../../admin/machine/index.ts";
import {
  LocalHost,
  type LocalMember,
  readLocalMember,
  recover,
  rehearse,
  type Request,
  type RestoreOptions,
  type WithBackupStorage,
} from "../../../admin/recovery/index.ts";
import { loadWorkspace } from "../backup/index.ts";
import { askToContinue, ProgressLine } from "../../../terminal/printing/index.ts";
import { linesOf, reportingFailure, safeLinesOf } from "./failures.ts";

const sayTo = (call: Call) => (line: string) => call.out(linesOf([line]));
const remarkTo = (call: Call) => (line: string) => call.err(linesOf([line]));

const commonRequest = ({ flags }: Call): Pick<Request, "nowMs" | "isAgain" | "acceptsLoss"> => ({
  nowMs: Date.now(),
  isAgain: flags.bool("again"),
  acceptsLoss: flags.bool("accept-loss"),
});

function recoverWith(
  call: Call,
  prepare: (member: LocalMember) => Promise<{ request: Request } & Partial<RestoreOptions>>,
): Promise<void> {
  return reportingFailure(async () => {
    requireRoot();
    using _ = lockSettings();
    const member =
      (await readLocalMember()) ??
      refuse(
        "this machine has no etcd.service. Run this command on a member's machine, " +
          "or set up a new machine with quorate install",
      );
    process.umask(0o022);
    const { request, withStore, users } = await prepare(member);
    const say = sayTo(call);
    const host = new LocalHost(member, { nowMs: request.nowMs, withStore, users, say });
    const result = await recover(request, host, {
      say,
      remark: remarkTo(call),
      advise: (advice) => call.out(safeLinesOf(groupedAdviceLines(advice))),
      confirm: call.flags.bool("yes") ? undefined : () => askToContinue(call),
      isDryRun: call.flags.bool("dry-run"),
    });
    if (result.kind === "refuse") throwRefusal(result);
  });
}

const namesStore = ({ flags }: Call): boolean =>
  ["dir", "s3-bucket"].some((name) => flags.isChanged(name));

/**
 * Returns the backup storage of the member's settings, which flags may override. If the member has
 * none, the shell's variables are used.
 */
function storeOf(call: Call, member: LocalMember | undefined): WithBackupStorage {
  const own = member?.config.backup;
  const variables: Record<string, string | undefined> = {};
  for (const { name } of storeFlags)
    variables[variableOfFlag(name, "QUORATE_BACKUP")] =
      name === "scratch-dir" ? undefined : own?.[name];
  const environment =
    own === undefined
      ? call.environment
      : { ...call.environment, ...member!.service.settings.environment, ...variables };
  return async ({ scratchFolder }, work) => {
    const { withWorkspace } = await loadWorkspace();
    using progress = new ProgressLine();
    const scratch =
      scratchFolder === undefined ? {} : { QUORATE_BACKUP_SCRATCH_DIR: scratchFolder };
    return await withWorkspace(
      { ...call, environment: { ...environment, ...scratch } },
      "restore",
      (workspace) => work({ ...workspace, progress: (text) => progress.show(text) }),
    );
  };
}

const hasStore = (call: Call, member: LocalMember | undefined): boolean =>
  member?.config.backup !== undefined ||
  namesStore(call) ||
  Boolean(call.environment["QUORATE_BACKUP_DIR"] || call.environment["QUORATE_BACKUP_S3_BUCKET"]);

async function restoreOptionsOf(
  call: Call,
  member: LocalMember | undefined,
): Promise<RestoreOptions> {
  if (!hasStore(call, member))
    refuse(
      "no backup storage was specified. Pass --dir or --s3-bucket, " +
        `run this command on a machine whose member has --${memberFlagPrefix}* settings, ` +
        "or first run . ./admin.env",
    );
  const { momentOf, usersChoiceOf } = await loadWorkspace();
  return {
    at: momentOf(call),
    users: usersChoiceOf(call),
    timeline: call.flags.string("timeline"),
    withStore: storeOf(call, member),
    say: sayTo(call),
    remark: remarkTo(call),
  };
}

export const disk = (call: Call): Promise<void> =>
  recoverWith(call, async () => ({ request: { kind: "disk", ...commonRequest(call) } }));

export function quorum(call: Call): Promise<void> {
  const lost = [...new Set(call.flags.strings("lost"))];
  if (lost.length === 0)
    throw new UsageError("specify the members that are permanently lost, such as --lost m2,m3");
  return recoverWith(call, async (member) => ({
    request: { kind: "quorum", ...commonRequest(call), lost },
    ...(hasStore(call, member) && { withStore: storeOf(call, member) }),
  }));
}

export function restoreCluster(call: Call): Promise<void> {
  const { flags } = call;
  if (flags.bool("rehearse")) return rehearsal(call);
  const bump = flags.isChanged("bump-revision") ? flags.integer("bump-revision") : undefined;
  if (bump !== undefined && (bump < 1 || !flags.isChanged("at") || !flags.isChanged("timeline")))
    throw new UsageError(
      "--bump-revision is only valid as part of the command " +
        "that was printed when the first member was restored",
    );
  const wordsOf = (...names: string[]): string[] =>
    names
      .filter((name) => flags.isChanged(name))
      .flatMap((name) => [`--${name}`, flags.get(name)!.text]);
  const sharedFlags = wordsOf("users", "dir", "s3-bucket", "s3-folder");
  const words = [...wordsOf("timeline", "at", "bump-revision"), ...sharedFlags];
  const command = [
    "quorate recover restore",
    ...words.map((word) => word.replace(/^.*\s.*$/, '"$&"')),
  ].join(" ");
  return recoverWith(call, async (member) => {
    const options = await restoreOptionsOf(call, member);
    const { at, timeline } = options;
    const lost = flags.strings("lost");
    return {
      ...options,
      request: {
        kind: "restore",
        ...commonRequest(call),
        command,
        at,
        timeline,
        bump,
        sharedFlags,
        lost,
      },
    };
  });
}

export const rehearsal = (call: Call): Promise<void> =>
  reportingFailure(async () => {
    // Only root may read a member's settings. A workstation has the backup storage in its
    // variables.
    const isMachine = process.getuid?.() === 0 && !hasStore(call, undefined);
    const member = isMachine ? await readLocalMember() : undefined;
    await rehearse(await restoreOptionsOf(call, member), {
      member,
      isDry: call.flags.bool("dry-run"),
    });
  });
