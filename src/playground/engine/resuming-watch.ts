// The client's one watch. It remembers the next revision, so it can resume at any member.
import { concatBytes, emptyBytes, encodeUtf8 } from "../../base/index.ts";
import type { SimMember } from "../../../sim/index.ts";
import type { WatchSink, WatchStream } from "../../core/mvcc/watch/index.ts";
import { decodeEvent, decodeWatchResponse } from "../../core/proto/index.ts";
import type { ClientLink } from "./client-link.ts";
import { keyVersionOf } from "./member-view.ts";
import type { WatchView } from "./recording.ts";

interface Connection {
  readonly member: SimMember;
  stream?: WatchStream;
}

const singleKey = {
  rangeEnd: emptyBytes,
  watchId: 0,
  noPut: false,
  noDelete: false,
  previousKv: false,
  progressNotify: false,
  fragment: false,
};

export class ResumingWatch {
  readonly #link: ClientLink;
  #connection: Connection | undefined;

  constructor(link: ClientLink) {
    this.#link = link;
  }

  /** Replaces the watch. Its events stay in the list if the new one continues where it ended. */
  watch(member: SimMember, { key, revision }: { key: string; revision: number }): void {
    this.end("replaced");
    const before = this.#link.recording.watch.latest;
    const events = before?.key === key && before.nextRevision === revision ? before.events : [];
    const connection: Connection = (this.#connection = { member });
    this.#update({ key, member: member.index, ended: undefined, nextRevision: revision, events });
    this.#link.note(`The client watches ${key} at ${member.name}`);
    const refusal = this.#link.request(member, "watch", ({ hub, store }) => {
      if (this.#connection !== connection) return;
      const nextRevision = revision || store.currentRevision + 1;
      this.#respond(connection, "created", () => this.#update({ nextRevision }));
      connection.stream = hub.openStream(this.#sink(connection));
      connection.stream.create({ ...singleKey, key: encodeUtf8(key), startRevision: revision });
    });
    if (refusal !== undefined) this.end(refusal);
  }

  end(why: string): void {
    if (this.#connection === undefined) return;
    this.#connection.stream?.close();
    this.#connection = undefined;
    this.#update({ ended: why });
    this.#link.note(`The watch ends: ${why}`);
  }

  memberStopped(member: number): void {
    if (this.#connection?.member.index === member) this.end("connection lost");
  }

  #sink(connection: Connection): WatchSink {
    const member = connection.member.index;
    return {
      ready: true,
      events: (_id, { frames }) => {
        const { events } = decodeWatchResponse(concatBytes(frames));
        const received = events.map((event) => ({
          ...keyVersionOf(decodeEvent(event).kv!),
          member,
        }));
        const label = events.length === 1 ? "event" : `${events.length} events`;
        this.#respond(connection, label, () => this.#receive(received));
      },
      progress: () => {},
      compacted: (_id, revision) => {
        const why = `history before revision ${revision} is compacted`;
        this.#respond(connection, "error", () => this.end(why));
      },
    };
  }

  #respond(connection: Connection, label: string, arrive: () => void): void {
    this.#link.respond(connection.member, label, () => {
      if (this.#connection === connection) arrive();
    });
  }

  #receive(received: WatchView["events"]): void {
    const { revision } = received.at(-1)!;
    const events = [...this.#link.recording.watch.latest!.events, ...received];
    this.#update({ events, nextRevision: revision + 1 });
    this.#link.note(`The watch has events up to revision ${revision}`);
  }

  #update(change: Partial<WatchView>): void {
    const { watch } = this.#link.recording;
    watch.set(this.#link.nowMs, { ...watch.latest!, ...change });
  }
}
