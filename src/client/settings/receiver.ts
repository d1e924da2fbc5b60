// One read of a machine's settings, and how a destination takes it.
import type { CanaryPointer, Layer, Reading } from "../../settings/index.ts";
import type { Layout } from "./layout.ts";
import type { FoundCanary } from "./read-canary.ts";
import type { StoredRead } from "./read-layers.ts";
import type { RenderDeferral, RenderFailure, RenderSuccess } from "./schedule.ts";

export interface SettingsRead extends StoredRead {
  readonly layout: Layout;
  /** The last write to the definition, or 0, and to each source. */
  readonly modRevisions: { readonly definition: number; readonly sources: readonly number[] };
  readonly canary?: FoundCanary | undefined;
}

export type Accepted =
  | (RenderSuccess & { readonly content: Uint8Array })
  | RenderDeferral
  | RenderFailure;

/** How a destination takes one read. `contentOf` and `accept` may throw an OperationError for invalid settings. */
export interface Receiver {
  readonly reading: Reading;
  /** Returns the content that these layers would give, and delivers nothing. */
  readonly contentOf: (layers: readonly Layer[]) => Uint8Array;
  /** Returns false if the destination must first get this content of the stored keys. */
  readonly admitsCanary?: (pointer: CanaryPointer, stored: Uint8Array) => boolean;
  /** Delivers the layers, or fails and keeps what it had. */
  readonly accept: (layers: readonly Layer[], origin: "stored" | "canary") => Promise<Accepted>;
}
