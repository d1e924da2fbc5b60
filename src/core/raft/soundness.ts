// Validates incoming messages. A peer may be broken or hostile, so a message that no working node could
// send is refused before it can break an invariant.
import { type Message, MessageType, snapshotIndex, snapshotTerm } from "./messages.ts";

/** No real counter reaches this, and incrementing it is still exact. */
const counterMax = 2 ** 52;

/** Whether the message is self-consistent. Takes O(1), except for the entries of an append. */
export function isSound(message: Message): boolean {
  const { term, logTerm, index, commit, rejectHint } = message;
  const greatest = Math.max(term, logTerm, index, commit, rejectHint);
  if (greatest > counterMax) return false;
  switch (message.type) {
    case MessageType.MsgApp:
      return areSoundEntries(message);
    case MessageType.MsgSnap:
      return isSoundSnapshot(message);
    default:
      return true;
  }
}

/** Indexes must be consecutive, and terms must not decrease. */
function areSoundEntries({ entries, index, logTerm, term }: Message): boolean {
  let previousTerm = logTerm;
  for (let at = 0; at < entries.length; at++) {
    const entry = entries[at]!;
    if (entry.index !== index + at + 1 || entry.term < previousTerm) return false;
    previousTerm = entry.term;
  }
  return previousTerm <= term;
}

function isSoundSnapshot({ snapshot, term }: Message): boolean {
  if (snapshot === undefined) return true;
  return snapshotIndex(snapshot) <= counterMax && snapshotTerm(snapshot) <= term;
}
