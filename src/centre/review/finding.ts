// What a review says about a change.
import type { Change } from "../changes/index.ts";

export type FindingKind =
  /** `render` and the client would refuse all settings of an environment that they accept now. */
  | "undeliverable"
  /** They refuse them already, for another reason. */
  | "still-undeliverable"
  /** A changed value does not fit the schema. */
  | "misfit"
  /** A stored value does not fit the schema that the change publishes. */
  | "stored-misfit"
  /** A required setting would be missing. It blocks if the change removes it. */
  | "missing"
  | "unchecked"
  /** A list would lack an item before its last one. */
  | "list-gap"
  /** A list would be stored both as one value and as items. */
  | "mixed-list"
  /** A changed definition affects running machines, roles or another application. */
  | "definition"
  /** What root should know before roles change. */
  | "access"
  /** A canary of the request has failed, and none has passed there since. */
  | "failed-canary"
  /** A canary is not confirmed, or its verdict cannot be read or recorded. */
  | "canary"
  /** What a step on a request does besides. */
  | "request"
  /** The user demands a schema, and there is none that can be used. */
  | "no-schema"
  /** A setting that differs on purpose gets another environment's value. It blocks unless it is new or named. */
  | "equalized"
  /** The target was written after the source. It blocks unless the user named the key. */
  | "newer-target"
  /** These four are left out of a bulk promotion. */
  | "secret"
  | "on-purpose"
  | "inherited"
  | "target-only"
  /** The files lack this setting. It is deleted only by pruning. */
  | "surplus"
  /** The files lack this setting, but it is a secret or is shared, so it is never pruned. */
  | "protected"
  /** `apply` would take back what somebody else, or another file, has written. */
  | "conflict"
  /** A file is empty, or has lost so many names that it may have been cut or replaced. */
  | "emptying"
  /** A section gets another name, but a secret in it does not. */
  | "left-secret"
  /** `apply` adds settings to its record that it does not change. */
  | "adopted"
  /** `apply` cannot use its record. */
  | "unrecorded"
  /** These four complete the change. */
  | "surplus-item"
  | "copied-item"
  | "retyped"
  | "stored-as-secret"
  /** A changed value looks like a secret, or is one in another environment. The user must say whether it is one. */
  | "looks-secret"
  /** A secret would be written among the settings or into a request, or `--secret` has no place for it. */
  | "misplaced-secret"
  /** A file would change a stored secret, or cannot be compared with it. */
  | "secret-conflict"
  /** A file's value is left out, because it is a blank for a secret, or the user excludes it. */
  | "left-out"
  /** The user may not read the secrets, so this one is left out. */
  | "not-compared";

export interface Finding {
  readonly kind: FindingKind;
  /** Undefined if it is about a whole environment, or the whole change. */
  readonly key?: Uint8Array | undefined;
  readonly blocks: boolean;
  /** A sentence without its full stop. It is safe to print, and never contains a value. */
  readonly text: string;
  /** Stands for the text in a fingerprint, if the text has details that keep changing. */
  readonly identity?: string;
  /** Set for a question about a secret. If it is false, only the exact name answers it. */
  readonly isGuess?: boolean;
  /** The key is a whole file. Excluding it would skip all of its later changes too. */
  readonly isAboutWholeFile?: boolean;
  /** The secret has had this value before. Overwriting does not help. */
  readonly isEarlierValue?: boolean;
  /** It passes if the user overwrites these names. None of them is a secret. */
  readonly names?: readonly string[];
  readonly conflict?: Conflict;
}

/** A name that files would change, although they do not own it. */
export interface Conflict {
  /** What has happened to the name since the last run of these files. */
  readonly cause: "changed" | "added" | "deleted" | "other-file";
  /** One of its keys, without the prefix. */
  readonly keyName: string;
  readonly prefix: string;
  /** Returns the finding's text, given who has caused it, such as `by ann in revision 7`. */
  readonly textWith: (origin: string) => string;
}

/** A change while the review completes it. Each setting is one change, whose states have their types. */
export interface ReviewDraft {
  readonly changes: readonly Change[];
  readonly findings: readonly Finding[];
}

const failedChecks: ReadonlySet<FindingKind> = new Set([
  "undeliverable",
  "misfit",
  "missing",
  "mixed-list",
  "unchecked",
  "definition",
  "failed-canary",
  "equalized",
  "emptying",
]);

const warnings: ReadonlySet<FindingKind> = new Set([
  "undeliverable",
  "misfit",
  "still-undeliverable",
  "stored-misfit",
  "list-gap",
  "mixed-list",
  "missing",
  "unchecked",
  "equalized",
  "definition",
  "access",
  "canary",
  "request",
  "newer-target",
  "unrecorded",
  "left-secret",
]);

/** The other findings that do not block only say how the change was completed. */
export const isWarning = ({ kind, blocks }: Finding): boolean => !blocks && warnings.has(kind);

/** An override passes a failed check. The other findings that block are questions, or have no way round. */
export const isOverridable = ({ kind, blocks }: Finding): boolean =>
  blocks && failedChecks.has(kind);

export const blockersOf = (
  findings: readonly Finding[],
  { overrides }: { readonly overrides: boolean },
): Finding[] => findings.filter((each) => each.blocks && !(overrides && isOverridable(each)));
