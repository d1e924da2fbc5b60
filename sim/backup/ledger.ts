// The state that a cluster has acknowledged to its only client. It shares no code with the backup.
import { latin1FromBytes } from "../../src/base/index.ts";
import { ClusterRecords } from "../../src/core/apply/index.ts";
import { AuthRecords } from "../../src/core/auth/index.ts";
import { type Backend, Store } from "../../src/core/mvcc/index.ts";
import { decodeKeyValue } from "../../src/core/proto/index.ts";

export interface State {
  readonly revision: number;
  /** By key, the value and the lease's id, which is 0 for none. */
  readonly keys: Readonly<Record<string, readonly [value: string, lease: number]>>;
  /** Sorted, as are the users. */
  readonly leases: readonly number[];
  readonly users: readonly string[];
  readonly isAuthEnabled: boolean;
}

export const emptyState: State = {
  revision: 1,
  keys: {},
  leases: [],
  users: [],
  isAuthEnabled: false,
};

export const keyNames = ["a", "b", "c", "d", "e", "f"];

export function stateIn(backend: Backend): State {
  const [store, auth] = [new Store(backend), new AuthRecords(backend)];
  const revision = store.currentRevision;
  const keys = keyNames.flatMap((key) => {
    const record = store.recordAt(Buffer.from(key), revision);
    const found = record && decodeKeyValue(record);
    return found
      ? [[key, [latin1FromBytes(found.value), Number(found.lease)] as const] as const]
      : [];
  });
  return {
    revision,
    keys: Object.fromEntries(keys),
    leases: new ClusterRecords(backend).leases().map(({ id }) => Number(id)),
    users: auth.users().map(({ name }) => latin1FromBytes(name)),
    isAuthEnabled: auth.isEnabled(),
  };
}
