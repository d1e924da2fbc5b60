// Planted bugs in the sharing of time and memory.
import { type Mutant, mutantsOf } from "./mutant.ts";

export const loadMutants: readonly Mutant[] = mutantsOf("neighbours", [
  [
    "reads-stop-compaction",
    "compaction deletes nothing while any read is under way",
    "core/mvcc/compaction/pins.ts",
    "if (pins.length === 0) return true;",
    "return this.#pins.size === 0;",
  ],
  [
    "uploads-reserve-length",
    "an upload is charged for bytes that have not come",
    "io/http2/receive-windows.ts",
    "stream.holder.setReceived(bytes);",
    "stream.holder.setReceived(bytes === 0 ? 0 : bytes + stream.needs);",
  ],
  [
    "timeout-starts-at-proposal",
    "a write's wait for its turn does not count against the request timeout",
    "server/member/turn/proposer.ts",
    "      meters.proposalsFailed++;\n",
    '      if (proposal.state === "queued") continue;\n',
  ],
  [
    "lists-are-held",
    "the unsent rest of a list is never dropped",
    "server/rpc/large-answer.ts",
    "this.#holder?.setHandlerBytes(this.#extraBytes + this.body.heldBytes);",
    "this.#holder?.setHandlerBytes(this.#extraBytes + this.body.length);",
  ],
]);
