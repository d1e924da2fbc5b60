// space, top and space recover.
import { errorText, escapeForTerminal, humanSize } from "../../../base/index.ts";
import { planRecovery } from "../../../admin/space/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { isJson, jsonLine, tableText, withConnection } from "../../../terminal/printing/index.ts";
import { revisionOf, withEtcd } from "../../../centre/command-support/index.ts";
import { nameOf, seenMembers } from "../../../admin/members/index.ts";
import { type StoredSize, storedSizes, totalSize } from "../../../centre/sizes/index.ts";

const prefixesShown = 5;

export const space = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, { commandTimeoutMs }) => {
    const members = await seenMembers(etcd, commandTimeoutMs);
    const rows = members.map(({ member, status }) => {
      if (status === undefined) return [nameOf(member), "no answer", "", "", ""];
      const { databaseBytes, databaseBytesInUse, databaseBytesMax } = status;
      const free = databaseBytes - databaseBytesInUse;
      const quota = databaseBytesMax > 0 ? humanSize(databaseBytesMax) : "";
      return [nameOf(member), ...[databaseBytes, databaseBytesInUse, free].map(humanSize), quota];
    });
    if (!isJson(call))
      call.out(tableText(["member", "file", "in use", "free pages", "quota"], rows));
    const sizes = await storedSizes(etcd, { prefix: "", separator: "/", depth: 2 });
    const sum = (field: Exclude<keyof StoredSize, "prefix">): number =>
      sizes.reduce((total, size) => total + size[field], 0);
    const [keys, versions, bytes, liveBytes] = [
      sum("keys"),
      sum("versions"),
      sum("bytes"),
      sum("liveBytes"),
    ];
    if (isJson(call)) {
      const databases = members.map(({ member, status }) => ({
        name: member.name,
        databaseBytes: status?.databaseBytes ?? null,
        databaseBytesInUse: status?.databaseBytesInUse ?? null,
        databaseBytesMax: status?.databaseBytesMax ?? null,
      }));
      const prefixes = sizes.slice(0, prefixesShown);
      return call.out(jsonLine({ members: databases, prefixes, keys, versions, bytes, liveBytes }));
    }
    if (sizes.length > 0) call.out(sizesTable(sizes.slice(0, prefixesShown)));
    const free = members.map(({ status }) =>
      status === undefined ? 0 : status.databaseBytes - status.databaseBytesInUse,
    );
    call.out(`${keys} ${keys === 1 ? "key takes" : "keys take"} ${humanSize(liveBytes)}.\n`);
    call.out(
      `${versions - keys} older ${versions - keys === 1 ? "version takes" : "versions take"} ${humanSize(bytes - liveBytes)}: ` +
        "compaction frees this space.\n",
    );
    call.out(
      `Free pages take up to ${humanSize(Math.max(0, ...free))}: defragmentation releases this disk space.\n`,
    );
    call.err(
      withConnection(
        call,
        "to release the free pages, and history only if needed, run `quorate space recover`\n",
      ),
    );
  });

export const top = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const [prefix = ""] = call.arguments;
    const { flags } = call;
    const separator = flags.string("separator");
    if (separator === "") throw new ExitError(128, "--separator must not be empty");
    const [depth, limit] = [flags.integer("depth"), flags.integer("limit")];
    if (depth < 1 || limit < 1) throw new ExitError(128, "--depth and --limit must be at least 1");
    const sizes = await storedSizes(etcd, { prefix, separator, depth });
    const largest = sizes.slice(0, limit);
    call.out(isJson(call) ? largest.map(jsonLine).join("") : sizesTable(largest));
  });

const sizesTable = (sizes: readonly StoredSize[]): string =>
  tableText(
    ["prefix", "keys", "versions", "size", "old versions"],
    sizes.map(({ prefix, keys, versions, bytes, liveBytes }) => [
      prefix,
      String(keys),
      String(versions),
      humanSize(bytes),
      humanSize(bytes - liveBytes),
    ]),
  );

interface StepReport {
  readonly what: string;
  status: "planned" | "done" | "failed";
  result?: string | undefined;
}

export const recover = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, { commandTimeoutMs: timeoutMs }) => {
    const keep = call.flags.isChanged("keep") ? call.flags.integer("keep") : undefined;
    if (keep !== undefined && keep < 0) throw new ExitError(128, "--keep must be at least 0");
    const keepSince = await revisionOf(call, etcd, "keep-since");
    const isText = !isJson(call);
    const steps = await planRecovery(etcd, { totalSize, keep, keepSince, timeoutMs });
    const reports = steps.map(({ what }): StepReport => ({ what, status: "planned" }));
    let error: string | undefined;
    for (const [at, step] of steps.entries()) {
      const report = reports[at]!;
      if (isText) call.out(`${step.what}\n`);
      if (call.flags.bool("dry-run")) continue;
      try {
        report.result = (await step.run()) ?? undefined;
        report.status = "done";
      } catch (failure) {
        report.status = "failed";
        error = errorText(failure);
        break;
      }
      if (isText && report.result !== undefined) call.out(`  ${report.result}\n`);
    }
    if (!isText) call.out(jsonLine({ steps: reports, error }));
    if (error !== undefined)
      throw new ExitError(1, `${escapeForTerminal(error)}. It is safe to run this command again`);
  });
