// The failures that can be injected into a disk in memory.
import type { Extent } from "../host/index.ts";

export type DiskOperation =
  | "open"
  | "read"
  | "write"
  | "truncate"
  | "sync"
  | "rename"
  | "remove"
  | "mkdir"
  | "syncDirectory";

/** What goes wrong with one operation. */
export type DiskFault =
  /** The operation fails and has no effect. */
  | { readonly code: string }
  /** A write fails with this error after `writtenBytes` bytes. */
  | { readonly code: string; readonly writtenBytes: number }
  /** A write stops at a page boundary, as it does on a full file system. */
  | { readonly code: string; readonly stopsAtPage: true }
  /** A sync fails and marks the dirty pages clean, so they are never written. */
  | { readonly code: string; readonly losesPages: true };

/** Called before each operation. Reads and writes come with their extent. */
export type FaultInjector = (
  operation: DiskOperation,
  path: string,
  extent?: Extent,
) => DiskFault | undefined;
