// What a rollout needs of a program. No method throws, and each returns within a bounded time.
import { equalBytes } from "../../base/index.ts";

export type Health =
  | { readonly kind: "healthy" }
  /** `responds` is true if the program itself has said so. A command cannot tell. */
  | { readonly kind: "unhealthy"; readonly reason: string; readonly responds?: boolean }
  /** Only the parent of a program knows this. */
  | { readonly kind: "exited"; readonly reason: string };

/** Only after `reload-failed` can the program have the content. It is `stopped` if it was not started again. */
export interface DeliveryFailure {
  readonly outcome: "check-failed" | "write-failed" | "reload-failed" | "stopped";
  readonly reason: string;
}

export interface Found {
  /** Undefined if there is no file yet. */
  readonly content: Uint8Array | undefined;
  /** False while the content still needs a reload. */
  readonly isLoaded: boolean;
}

/** The last good stored settings, and the canary that has passed on them. */
export type SavedName = "last-good" | "canary";

export interface Program {
  readonly inspect: () => Promise<Found>;
  /** Returns when the old process has gone or has reloaded. The last good settings need no check. */
  readonly deliver: (
    content: Uint8Array,
    options: { readonly isLastGood: boolean },
  ) => Promise<DeliveryFailure | undefined>;
  readonly check: () => Promise<Health>;
  /** Keeps the content across a restart of this process. Undefined removes it. */
  readonly save: (name: SavedName, content: Uint8Array | undefined) => Promise<void>;
  readonly load: (name: SavedName) => Promise<Uint8Array | undefined>;
}

export const responds = (health: Health): boolean =>
  health.kind === "healthy" || (health.kind === "unhealthy" && health.responds === true);

export const has = ({ content, isLoaded }: Found, wanted: Uint8Array | undefined): boolean =>
  isLoaded && content !== undefined && wanted !== undefined && equalBytes(content, wanted);
