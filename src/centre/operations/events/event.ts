// What the feed reports. "The format" in docs/events.md describes it.
import type { ValueType } from "../../../settings/index.ts";
import type { Author } from "../../history/index.ts";
import type { ReasonLine } from "../../requests/index.ts";
import type { ShownEvent } from "../history/shown-event.ts";
import type { ChangeTime } from "../history/times.ts";

export type Happening =
  | { readonly kind: "change"; readonly action: "written" }
  | { readonly kind: "definition"; readonly action: ShownEvent["kind"] }
  | { readonly kind: "request"; readonly action: "opened" | "renewed" | "withdrawn" | "closed" }
  | {
      readonly kind: "decision";
      readonly action: "approved" | "rejected" | "imported" | "edited" | "deleted";
    }
  | {
      readonly kind: "canary";
      readonly action:
        | "started"
        | "stopped"
        | "passed"
        | "failed"
        | "unconfirmed"
        | "skipped"
        | "cleared"
        | "damaged";
    }
  | { readonly kind: "rollout"; readonly action: "failed" | "interrupted" | "resumed" }
  | { readonly kind: "gap"; readonly action: "compacted" | "restored" | "permissions" };

/** An application, with an environment unless all of it is meant. */
export interface Scope {
  readonly app: string;
  readonly env?: string | undefined;
}

export type Facts = Happening & {
  readonly revision: number;
  /** The stored key that the event is about, or the first of them. */
  readonly key: Uint8Array;
  readonly scopes: readonly Scope[];
  /** The keys that were written, or that a request or a decision names. */
  readonly keys: readonly { readonly key: Uint8Array }[];
  readonly request?: Uint8Array | undefined;
  /** Of a change that is an undo: the revision that it takes back. */
  readonly undoes?: number | undefined;
  /** The machine that has failed, or was interrupted. */
  readonly machine?: string;
  readonly reasons?: readonly ReasonLine[] | undefined;
  /** Of a gap: the last revision that was read before it. `revision` is the first after it. */
  readonly lastRevision?: number;
  /** Of a gap: it is unknown whether the cluster still has the changes that were reported. */
  readonly mayBeRestored?: boolean;
};

export type FeedEvent = Facts & {
  /** The same whenever this event is read again. */
  readonly id: string;
  readonly time?: ChangeTime | undefined;
  readonly author?: Author | undefined;
  /** One for each of `keys`, in a change of settings or of a definition. */
  readonly changes?: readonly (ShownEvent & { readonly type: ValueType | undefined })[] | undefined;
};
