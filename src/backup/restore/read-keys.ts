// Reads selected keys as of a moment from a backup, without creating a member.
import { emptyBytes, humanSize, latin1FromBytes, ownBytes } from "../../base/index.ts";
import { KeyValueView, revisionKey } from "../../core/mvcc/index.ts";
import { decodeKeyValue, type KeyValue } from "../../core/proto/index.ts";
import { openBackend } from "../../offline/index.ts";
import type { Plan } from "./plan.ts";
import { rebuild, type Rebuilt, type RestoreContext } from "./rebuild.ts";
import { inScratch } from "./restore.ts";

const readKeysMax = 1_000_000;
const readBytesMax = 1 << 30;
const tombstoneKeyBytes = revisionKey(1, 0, true).length;

/**
 * Returns the keys that `isWanted` selects, in key order.
 * @throws like a restore, and if there are more than a million keys or 1 GiB.
 */
export const readKeys = (
  context: RestoreContext,
  plan: Plan,
  isWanted: (key: Uint8Array) => boolean,
): Promise<Rebuilt & { keys: StoredKey[] }> =>
  inScratch(context, async (folder, checked) => {
    const path = `${folder}/db`;
    // The users do not matter here, so uncertainty about them must not fail the read.
    const rebuilt = await rebuild({ ...checked, users: "before" }, plan, path);
    const backend = await openBackend({ disk: context.host.disk, path, readOnly: true });
    try {
      // Records are in revision order, so each key's last record wins.
      const newest = new Map<string, Uint8Array>();
      const view = new KeyValueView();
      backend.visit("key", emptyBytes, undefined, (revision, record) => {
        view.read(record, 0, record.length);
        if (view.key.length === 0 || !isWanted(view.key)) return true;
        if (revision.length === tombstoneKeyBytes) newest.delete(latin1FromBytes(view.key));
        else newest.set(latin1FromBytes(view.key), ownBytes(revision));
        return true;
      });
      let bytes = 0;
      const keys = [...newest.keys()].toSorted().map((name) => {
        const record = ownBytes(backend.get("key", newest.get(name)!)!);
        bytes += record.length;
        if (newest.size > readKeysMax || bytes > readBytesMax)
          throw new Error(
            `cannot read more than ${readKeysMax} keys or ${humanSize(readBytesMax)} at once; use a longer prefix`,
          );
        const { key, value, lease, createRevision, modRevision } = decodeKeyValue(record);
        return { key, value, lease, createRevision, modRevision };
      });
      return { ...rebuilt, keys };
    } finally {
      backend.close();
    }
  });

export type StoredKey = Omit<KeyValue, "version">;
