// io/byte-account: bounds the memory that clients make a server hold (docs/internals/scheduling.md). Each call is
// charged for bytes that have arrived or have been made. A call that keeps up never waits for one that has
// stalled: the stalled one gives way.
export {
  budgetBytesFor,
  ByteAccount,
  type Eviction,
  logEvictions,
  stalledText,
} from "./byte-account.ts";
export type { Holder, HolderOwner } from "./holder.ts";
