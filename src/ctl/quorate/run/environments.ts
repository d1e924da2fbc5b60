// diff of two prefixes, and promote.
import { equalBytes } from "../../../base/index.ts";
import type { Etcd } from "../../../client/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import {
  applyPromotion,
  changeOf,
  compareEnvironments,
  type Environments,
  planPromotion,
} from "../../../configuration/environments/index.ts";
import {
  type Change,
  changedKeysError,
  commit,
  keyCount,
  keyList,
  keysDifferentSince,
  whyTooLarge,
} from "../../../configuration/history/index.ts";
import { escapeBytes } from "../../../values/index.ts";
import { isJson, jsonLine, suggestedCommand } from "../../printing/index.ts";
import { shownVersions, versionsOf, withValues } from "../shown-values.ts";
import { bytesJson, versionsJson } from "../json.ts";
import { revisionOf } from "../moments.ts";
import { linesOf } from "../run-plan.ts";
import { explainDenied } from "../../../connection/index.ts";
import { checkReasonFlags, planRecord } from "./reasons.ts";

function environmentsOf({ arguments: [source = "", target = ""], err }: Call): Environments {
  if (source.endsWith("/") !== target.endsWith("/"))
    err("only one of the prefixes ends with a slash\n");
  return { source: Buffer.from(source), target: Buffer.from(target) };
}

const revisionFor = async (call: Call, etcd: Etcd, { source }: Environments): Promise<number> =>
  (await revisionOf(call, etcd, "at")) ??
  (
    await etcd
      .list({ prefix: source }, { keysOnly: true, limit: 1 })
      .first()
      .catch(explainDenied(`read all of ${escapeBytes(source)}`))
  ).revision;

/** Yields the keys that differ, and then says what was left out or could not be compared. */
async function* differences(call: Call, etcd: Etcd, environments: Environments, revision: number) {
  let [count, leased] = [0, 0];
  for await (const compared of compareEnvironments(etcd, environments, { revision })) {
    count++;
    if (compared.result === "leased") leased++;
    if (compared.result === "different") yield compared;
  }
  if (count === 0) throw new ExitError(2, "there are no keys under either prefix");
  if (leased > 0) call.err(`skipped ${keyCount(leased)} with a lease\n`);
}

/** Exits with 1 where something differs, like diff(1). */
export const diffPrefixes = (call: Call): Promise<number | void> =>
  withValues(call, async (call, etcd) => {
    if (call.flags.isChanged("from") || call.flags.isChanged("to"))
      throw new ExitError(
        128,
        "two prefixes are compared at one revision: use --at, not --from or --to",
      );
    const environments = environmentsOf(call);
    const revision = await revisionFor(call, etcd, environments);
    let status = 0;
    for await (const { name, source, target } of differences(call, etcd, environments, revision)) {
      status = 1;
      if (isJson(call)) {
        const { before, after } = versionsJson(call, source, target);
        call.out(jsonLine({ ...bytesJson("name", name), first: before, second: after }));
        continue;
      }
      const shown = shownVersions(call, versionsOf(source, target));
      if (source) call.out(`- ${escapeBytes(source.keyBytes)}  ${shown.before}\n`);
      if (target) call.out(`+ ${escapeBytes(target.keyBytes)}  ${shown.after}\n`);
      call.out(shown.lines);
    }
    return status;
  });

/** `--all` deletes nothing: a key that only the target has may be one that only production needs. */
async function allChanges(call: Call, etcd: Etcd, environments: Environments, revision: number) {
  const changes: Change[] = [];
  for await (const compared of differences(call, etcd, environments, revision)) {
    const change = changeOf(environments.target, compared);
    if (change.wanted !== undefined) changes.push(change);
    else
      call.err(
        `${escapeBytes(change.key)} is kept; to delete it, pass its name and add --delete\n`,
      );
  }
  return changes;
}

/**
 * Guards against a typo in the source prefix, after which every key would seem to exist only in the
 * target.
 */
async function checkSource(
  call: Call,
  etcd: Etcd,
  { source }: Environments,
  at: number,
  changes: readonly Change[],
): Promise<void> {
  const deleted = changes.filter(({ wanted }) => wanted === undefined);
  if (deleted.length > 0 && !call.flags.bool("delete"))
    throw new ExitError(
      1,
      `nothing was promoted, because it would delete ${keyList(deleted)}, which ${escapeBytes(source)} does not have`,
      "check the source prefix. To delete keys that exist only in the target, add --delete",
    );
  if (call.flags.bool("all") && (await etcd.count({ prefix: source }, { revision: at })) === 0)
    throw new ExitError(
      1,
      `nothing was promoted, because no key begins with ${escapeBytes(source)}`,
    );
}

/** A named key that was equal on both sides is not written, but the other keys may depend on its value. */
async function checkEqualKeys(
  etcd: Etcd,
  { target }: Environments,
  names: readonly Uint8Array[],
  at: number,
): Promise<void> {
  const keys = names.map((name) => ({ key: Buffer.concat([target, name]) }));
  const changed = await keysDifferentSince(etcd, keys, at);
  if (changed.length > 0) throw changedKeysError(changed);
}

/** A request holds only changes, so its approval cannot do what `checkEqualKeys` does. */
function warnOfEqualKeys(
  call: Call,
  { target }: Environments,
  names: readonly Uint8Array[],
  changes: readonly Change[],
): void {
  const equal = names
    .map((name) => ({ key: Buffer.concat([target, name]) }))
    .filter(({ key }) => !changes.some((change) => equalBytes(change.key, key)));
  if (equal.length > 0)
    call.err(
      `the request leaves out keys that are already equal, and can be approved even if they change: ${keyList(equal)}\n`,
    );
}

export const promote = (call: Call): Promise<number | void> =>
  withValues(call, async (call, etcd, settings) => {
    checkReasonFlags(call);
    const names = call.arguments.slice(2).map((name) => Buffer.from(name));
    if (call.flags.bool("all") === names.length > 0)
      throw new ExitError(128, "specify the keys to promote, without their prefix, or pass --all");
    if (call.flags.bool("all") && call.flags.bool("delete"))
      throw new ExitError(
        128,
        "--delete requires explicit key names, and cannot be used with --all",
      );
    const environments = environmentsOf(call);
    const at = await revisionFor(call, etcd, environments);
    const changes = await (names.length === 0
      ? allChanges(call, etcd, environments, at)
      : planPromotion(etcd, environments, names, { revision: at }));
    await checkSource(call, etcd, environments, at, changes);
    const tooLarge = whyTooLarge(changes);
    if (tooLarge !== undefined) throw new ExitError(1, `nothing was promoted: ${tooLarge}`);
    // Only two commands need the validator, so it is loaded late.
    const { checkSchemas } = await import("./schema-check.ts");
    const targets = [environments.target];
    await checkSchemas(call, etcd, settings, {
      verb: "promoted",
      changes,
      targets,
      isBulk: names.length === 0,
    });
    const record = await planRecord(call, etcd, settings, changes);
    if (record?.request !== undefined) warnOfEqualKeys(call, environments, names, changes);
    const writes = changes.length > 0 && !call.flags.bool("dry-run");
    if (writes) await checkEqualKeys(etcd, environments, names, at);
    const write = (): Promise<number> =>
      record ? commit(etcd, record.transaction) : applyPromotion(etcd, changes);
    const written = writes ? await write() : undefined;
    const request = writes ? record?.request : undefined;
    // Scripts take a revision to mean that the target has changed.
    const revision = request === undefined ? written : undefined;
    const sourceOf = (key: Uint8Array): Uint8Array =>
      Buffer.concat([environments.source, key.subarray(environments.target.length)]);
    const listed = changes.map(({ key, wanted }) => ({
      type: wanted ? "put" : "delete",
      ...bytesJson("key", key),
    }));
    call.out(
      isJson(call)
        ? jsonLine({ at, revision, request, changes: listed })
        : linesOf(call, changes, { sourceOf }),
    );
    if (changes.length === 0) call.err("nothing to do\n");
    else if (request !== undefined)
      call.err(
        `${keyCount(changes.length)} requested, and nothing was promoted. Everybody who may read the request can see its values\n` +
          `to review it, add this to the console's address: #requests?id=${encodeURIComponent(request)}\n`,
      );
    else if (revision === undefined) call.err(`to promote exactly these changes, use --at ${at}\n`);
    else
      call.err(
        `${keyCount(changes.length)} promoted; ` +
          `to undo this, run: ${suggestedCommand(call, ["quorate", "undo", String(revision)], { key: call.arguments[1]! })}\n`,
      );
  });
