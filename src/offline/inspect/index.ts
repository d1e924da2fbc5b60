// offline/inspect: reports what a database file holds, without changing it.
export { hashFile } from "./hash-kv.ts";
export { snapshotStatus } from "./status.ts";
