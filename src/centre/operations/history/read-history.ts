// Every stored version of some keys, oldest first, with its time, its author and its reasons.
import { OperationError } from "../../../base/index.ts";
import { decisionsPrefix } from "../../../settings/index.ts";
import {
  type Author,
  AuthorReader,
  type RevisionTime,
  storedVersions,
  timesFrom,
} from "../../history/index.ts";
import { mayHideKeys } from "../../permissions/index.ts";
import type { RangeSet } from "../../ranges/index.ts";
import { decisionKeyOf, type ReasonLine } from "../../requests/index.ts";
import type { Centre } from "../centre.ts";
import { readShow } from "../shown-versions.ts";
import { readReasons } from "./reasons.ts";
import {
  pairAfter,
  pairBefore,
  showEvent,
  type ShownEvent,
  type StoredEvent,
} from "./shown-event.ts";

/** The authors and reasons of a batch are read together. */
const batchLengthMax = 1000;
const batchBytesMax = 1024 * 1024;

interface HistoryQuestion {
  /** The decisions about the keys are filed under this key or prefix. */
  readonly key: string;
  readonly ranges: RangeSet;
  /** The first revision of interest. */
  readonly since: number;
  readonly hasAuthors: boolean;
  readonly hasReasons: boolean;
  /** Called with the oldest revision that is left, whenever revisions of interest turn out to be compacted. */
  readonly onCompacted: (oldest: number) => void;
}

export interface HistoryEntry extends ShownEvent {
  readonly time: RevisionTime | undefined;
  /** Undefined if it was not asked for, or no member records authors. */
  readonly author: Author | undefined;
  readonly reasons: readonly ReasonLine[] | undefined;
}

interface History {
  /** False if no member records when revisions were made. */
  readonly hasTimes: boolean;
  /** The prefix of the decisions about these keys, if the user may not read all of them. */
  readonly unreadReasons: Uint8Array | undefined;
  readonly batches: AsyncIterable<readonly HistoryEntry[]>;
}

async function* inBatches(events: AsyncIterable<StoredEvent>): AsyncGenerator<StoredEvent[]> {
  let batch: StoredEvent[] = [];
  let bytes = 0;
  for await (const event of events) {
    batch.push(event);
    bytes += (pairAfter(event)?.bytes.length ?? 0) + (pairBefore(event)?.bytes.length ?? 0);
    if (batch.length < batchLengthMax && bytes < batchBytesMax) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
}

/** Undefined if no member records authors. */
async function openAuthors({ etcd, signal }: Centre): Promise<AuthorReader | undefined> {
  const reader = new AuthorReader(etcd);
  return (await reader.read([], { signal })).unavailable === undefined ? reader : undefined;
}

export async function readHistory(centre: Centre, asked: HistoryQuestion): Promise<History> {
  const { etcd, signal } = centre;
  const { key, ranges, since, hasReasons, onCompacted } = asked;
  const [show, timeOf, authors] = await Promise.all([
    readShow(centre, { earlier: { ranges, since } }),
    timesFrom(etcd, since),
    asked.hasAuthors ? openAuthors(centre) : undefined,
  ]);
  const { permissions } = await centre.identify();
  const decisions = decisionKeyOf(Buffer.from(key));

  async function* batches(): AsyncGenerator<HistoryEntry[]> {
    for await (const batch of inBatches(
      storedVersions(etcd, ranges, { since, onCompacted, signal }),
    )) {
      const events = batch.map((event) => showEvent(show, event));
      const positions = events.map(({ key, revision }) => ({ key, revision }));
      const found = await authors?.read(positions, { signal });
      const reasons = hasReasons ? await readReasons(centre, positions) : [];
      if (reasons === undefined)
        throw new OperationError(
          `permission denied: you may not read the reasons in ${decisionsPrefix}`,
        );
      yield events.map((event, at) => ({
        ...event,
        time: timeOf?.(event.revision),
        author: found?.authors[at],
        reasons: reasons[at],
      }));
    }
  }

  const mayMissReasons = hasReasons && mayHideKeys({ prefix: decisions }, permissions);
  return {
    hasTimes: timeOf !== undefined,
    unreadReasons: mayMissReasons ? decisions : undefined,
    batches: batches(),
  };
}
