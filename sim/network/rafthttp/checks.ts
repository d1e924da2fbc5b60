// Checks the guarantees of io/rafthttp. No message is invented or duplicated, and every possible
// loss is reported to raft.
import { id64Hex } from "../../../src/base/index.ts";
import { encodeMessage } from "../../../src/core/proto/index.ts";
import type { Message } from "../../../src/core/raft/index.ts";
import { messageText } from "../../judge/trace.ts";
import { hold } from "../../judge/violation.ts";

export class ByteChecks {
  /** Counts undelivered messages by sender, receiver and content. */
  readonly #underWay = new Map<string, number>();

  sends(message: Message): void {
    const key = keyOf(message);
    this.#underWay.set(key, (this.#underWay.get(key) ?? 0) + 1);
  }

  brings(message: Message): void {
    const key = keyOf(message);
    const left = this.#underWay.get(key);
    hold(
      left !== undefined,
      "a message that comes was sent",
      () => `${id64Hex(message.to)} hears ${messageText(message)} of ${id64Hex(message.from)}`,
    );
    hold(
      left > 0,
      "a message comes once",
      () => `${id64Hex(message.to)} hears again ${messageText(message)}`,
    );
    this.#underWay.set(key, left - 1);
  }
}

/** Counts the reports from one process's transport to raft. */
export class Reports {
  unreachable = 0;
  snapshots = 0;

  /** `run` tells the transport that a request to `path` failed. Checks that it reports this to raft. */
  during(path: string, run: () => void): void {
    const { unreachable, snapshots } = this;
    run();
    const isSnapshot = path === "/raft/snapshot";
    if (!isSnapshot && path !== "/raft" && !path.startsWith("/raft/stream/")) return;
    hold(
      this.unreachable > unreachable && (!isSnapshot || this.snapshots > snapshots),
      "raft hears of what may be lost",
      () => `a failure of ${path} was not reported`,
    );
  }
}

/** Identifies a message by its encoded length and two hashes. */
function keyOf(message: Message): string {
  let low = 0x811c9dc5;
  let high = 0x01000193;
  const bytes = encodeMessage(message);
  for (let at = 0; at < bytes.length; at++) {
    low = Math.imul(low ^ bytes[at]!, 0x01000193);
    high = Math.imul(high ^ bytes[at]!, 0x85ebca6b) ^ (high >>> 13);
  }
  return `${bytes.length} ${low} ${high}`;
}
