// A plan is plain data. Making one changes nothing, and `applyPlan` carries it out.
import type { Target } from "../../client/index.ts";
import type { ValueType } from "../../settings/index.ts";
import type { Permissions } from "../permissions/index.ts";

/** What a key holds. A `lease` of 0n means none. */
export interface KeyState {
  readonly value: Uint8Array;
  readonly lease: bigint;
  /** The type of a setting. Only the change of its mark stores it: see `withMarkChanges`. */
  readonly type?: ValueType | undefined;
}

export interface StoredKeyState extends KeyState {
  readonly modRevision: number;
}

/** One write. An undefined state means that the key is absent. */
export interface Change {
  readonly key: Uint8Array;
  /** The write is guarded by this state's `modRevision`. */
  readonly current: StoredKeyState | undefined;
  readonly wanted: KeyState | undefined;
  /**
   * The wanted version had this lease, which has expired or was revoked. The key is written without
   * one.
   */
  readonly endedLease?: bigint | undefined;
  /** The key changed again after the revision that is undone. This write discards that change too. */
  readonly isChangedSince?: boolean | undefined;
  /** Where the wanted value comes from, such as `keys.json:12`. Safe to print. */
  readonly origin?: string | undefined;
}

export type LeftOutReason =
  /** The key has or had a lease that is still alive. `includeLeased` includes it. */
  | "leased"
  /** The version to bring back had a lease that has expired or was revoked. */
  | "expired"
  /** The key belongs to a lock's holder or waiter, or to a candidate in an election. */
  | "claim"
  /** The key matches `exclude`. */
  | "excluded"
  /** It is a change request, a decision or a canary, and the target is not within `_quorate/`. */
  | "record"
  /** The setting is a secret now, or it is the secret that such a setting has become. */
  | "secret"
  /** It exists, and only absent keys are written: by `planUndelete`, or with `ifAbsent`. */
  | "exists"
  /** The transaction that deleted it also put a key, and the plan undoes only deletions. */
  | "moved"
  /** It was deleted before the deletion that `planUndelete` undoes. */
  | "earlier"
  /** The version to bring back is compacted. */
  | "compacted"
  /** Every remaining version has a Kubernetes deletionTimestamp. */
  | "terminating"
  /** A Kubernetes controller maintains it. */
  | "controlled";

export interface LeftOut {
  readonly key: Uint8Array;
  readonly reason: LeftOutReason;
  /** Set if the key has a value now. */
  readonly exists?: boolean;
}

export interface SplitKey extends Omit<LeftOut, "reason"> {
  readonly reason:
    | LeftOutReason
    /** A later transaction changed it together with a key of a transaction that the plan undoes. */
    | "later"
    /** The transactions that may connect it with the plan are compacted. */
    | "unknown";
}

/** Keys outside the plan's target that changed in one transaction with a key of the plan. */
export interface OtherKeys {
  /** The first thousand, each with the revision of that transaction. */
  readonly keys: readonly { readonly key: Uint8Array; readonly revision: number }[];
  readonly count: number;
  /** False if there may be more: the history is too long or compacted, or the user may not read it all. */
  readonly isComplete: boolean;
  /** Set if all keys that the user may read were searched, but the user may not read every key. */
  readonly mayBeHidden?: true;
}

export interface KeyPlan {
  /** The revision that was taken as the present. Pass it as `at` to get this plan again. */
  readonly revision: number;
  /** In the order in which they are written. */
  readonly changes: readonly Change[];
  readonly leftOut: readonly LeftOut[];
  /**
   * The keys that the plan leaves unchanged although they share, or may share, a transaction with
   * its changes. A plan that has any would undo only part of that transaction, so `applyPlan`
   * refuses it.
   */
  readonly splitKeys: readonly SplitKey[];
  /** The number of requested keys that already have the wanted state. */
  readonly unchanged: number;
  /** Those keys. They are not written, but the result is only right while they keep their values. */
  readonly unchangedKeys: readonly { readonly key: Uint8Array }[];
  readonly otherKeys: OtherKeys;
  /** Further sentences for the person who decides. `planNotes` includes them. */
  readonly warnings: readonly string[];
}

export interface PlanOptions {
  /** The revision to take as the present. Default: the current one. */
  readonly at?: number | undefined;
  /**
   * Whether to bring back versions that had a lease, and to delete keys that have one. Default: only
   * if the target is a single key. A version that had no lease is always brought back without one.
   * `live` includes neither locks nor versions whose lease has ended.
   */
  readonly includeLeased?: boolean | "live" | undefined;
  /** Allows undoing only part of a transaction. The plan then has no `splitKeys`. */
  readonly partial?: boolean | undefined;
  /** Also puts a key that already has the wanted value, so that the transaction guards it. */
  readonly putsEqualValues?: boolean | undefined;
  /** Keys and ranges to leave as they are, or a test for such keys. */
  readonly exclude?: readonly Target[] | ((key: Uint8Array) => boolean) | undefined;
  /** An undo, undelete or revert then covers the readable parts of its target, and searches only readable keys. */
  readonly permissions?: Permissions | undefined;
  /** A larger plan throws an OperationError. Default: a million keys and 1 GiB. */
  readonly limit?: { readonly keys: number; readonly bytes: number } | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** What a source says that a key should be. */
export interface WantedKey {
  readonly key: Uint8Array;
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /** The type that readers are to get. The plan adds the changes of marks that this needs. */
  readonly type?: ValueType | undefined;
  /** 0n for none. Undefined if the source does not know; a key that has a lease now is then left out. */
  readonly lease?: bigint | undefined;
  readonly origin?: string | undefined;
}

/** Each change of the plan is in exactly one of `done`, `conflicts`, `uncertain` and `remaining`. */
export interface Report {
  readonly isComplete: boolean;
  readonly done: readonly Change[];
  /** Not written, because somebody else changed the key. */
  readonly conflicts: readonly Change[];
  /** Sent in a transaction that got no response. Either all of them were written or none. */
  readonly uncertain: readonly Change[];
  /** Not written, because the work stopped. */
  readonly remaining: readonly Change[];
  /** The revision of each transaction that was made. */
  readonly revisions: readonly number[];
  /** The refusal, failure or abort reason that stopped the work, if one did. */
  readonly error: Error | undefined;
}
