// Inputs on which our decoders differ from etcd's on purpose. docs/compatibility.md gives the reasons.
import type { Case } from "./decoders.ts";

/** Whether a difference is one of those on the list. */
export function isKnown(name: string, one: Case, theirs: string): boolean {
  return known[name]?.(Buffer.from(one.bytes).toString("latin1"), one.ours, theirs, one) ?? false;
}

type Judge = (text: string, ours: string, theirs: string, one: Case) => boolean;

const isStricter = (ours: string, theirs: string): boolean => ours === "-" && theirs === "+";

const known: Readonly<Record<string, Judge>> = {
  // If a oneof occurs several times, we decode only the last. No client can send these messages: entries
  // come from members, and responses from servers.
  "proto-internal": (_text, ours, theirs) => ours === "+" && theirs === "-",
  "proto-kv": (_text, ours, theirs, { target }) =>
    ours === "+" && theirs === "-" && /(ResponseOp|TxnResponse)$/.test(target),
  // We refuse an impossible entry count at once. etcd allocates memory and waits.
  "peer-msgapp": (_text, ours, theirs) => ours === "-" && theirs === "~",
  // RFC 7541 §4.2 allows a table size update only at the start of a block. x/net also accepts it later
  // while the table is empty.
  hpack: (_text, ours, theirs) => isStricter(ours, theirs),
  // Our parser is more lenient about line ends and anchor names, and stricter about the indentation of
  // lists. go-yaml ignores the rest of a file from the first line that is indented less than its first one.
  // It also ends an anchor's name at a colon, and takes the rest for the value.
  yaml: (text, ours) =>
    ours === "+" ||
    /&[\w-]+:\S/.test(text) ||
    /\[[^\]]*\n[^\]]*\]/.test(text) ||
    /^ +\w[^]*\n\w/.test(text),
  // Go converts a token's negative revision to an unsigned number.
  jwt: (text, ours, theirs) =>
    isStricter(ours, theirs) &&
    /"revision":-/.test(Buffer.from(text.split(".")[1] ?? "", "base64url").toString()),
  // etcd refuses an empty cluster later.
  cluster: (text, ours, theirs) => isStricter(ours, theirs) && /^,*$/.test(text),
};
