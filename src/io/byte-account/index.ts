// io/byte-account: limits the memory that clients can make a server hold
// (docs/internals/scheduling.md). Each call is charged for the bytes that have been received or
// allocated for it. When memory runs short, calls whose clients have stalled are reset, so a client
// that keeps up never has to wait for one that does not.
export {
  budgetBytesFor,
  ByteAccount,
  type Eviction,
  logEvictions,
  stalledText,
} from "./byte-account.ts";
export type { Holder, HolderOwner } from "./holder.ts";
