// Finds the machines on which a canary hides a stored change. Their reports describe only the stored keys,
// so without this they would count as having values that the canary has replaced.
import { type Etcd, isPermissionDenied } from "../../client/index.ts";
import {
  type CanaryReport,
  hasTakenCanary,
  isHiddenByPatch,
  parseRequest,
  type Patch,
  type Report,
  requestKeyOf,
} from "../../settings/index.ts";
import { readPointer } from "./read.ts";

/** These limit the work for one response. A key counts for each renderer with other options. */
const patchesMax = 100;
const comparedKeysMax = 1_000_000;

async function readPatch(
  etcd: Etcd,
  { group, revision }: CanaryReport,
  signal: AbortSignal,
): Promise<Patch | undefined> {
  try {
    const pointer = (await readPointer(etcd, group, { signal }))?.pointer;
    if (pointer === undefined || "problem" in pointer) return undefined;
    const stored = await etcd.get(requestKeyOf(pointer.id), { signal });
    if (stored?.modRevision !== revision) return undefined;
    const request = parseRequest(stored.bytes);
    return "problem" in request ? undefined : request.changes;
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return undefined;
  }
}

export class CanaryPatches {
  readonly #verdicts = new Map<Report, boolean | undefined>();

  static async read(
    etcd: Etcd,
    reports: readonly Report[],
    { keys, signal }: { readonly keys: readonly Uint8Array[]; readonly signal: AbortSignal },
  ): Promise<CanaryPatches> {
    const result = new CanaryPatches();
    const patches = new Map<string, Patch | undefined>();
    const shared = new Map<string, boolean>();
    for (const report of reports) {
      const { canary, prefixes, keyHashes, format, separator, keepsCase } = report;
      if (canary === undefined || !hasTakenCanary(canary)) continue;
      const id = `${canary.revision} ${canary.group}`;
      if (!patches.has(id) && patches.size < patchesMax)
        patches.set(id, await readPatch(etcd, canary, signal));
      const patch = patches.get(id);
      const options = JSON.stringify([id, prefixes, keyHashes, format, separator, keepsCase]);
      if (
        patch !== undefined &&
        !shared.has(options) &&
        shared.size * keys.length < comparedKeysMax
      )
        shared.set(options, isHiddenByPatch(report, keys, patch));
      result.#verdicts.set(report, shared.get(options));
    }
    return result;
  }

  hidesChange(report: Report): boolean {
    return this.#verdicts.get(report) === true;
  }

  /** True if the renderer has a canary whose request could not be read. */
  isUnknown(report: Report): boolean {
    return this.#verdicts.has(report) && this.#verdicts.get(report) === undefined;
  }
}
