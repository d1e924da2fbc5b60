// Opens a request unless an equal one is open, and withdraws those that newer files have superseded.
import { latin1FromBytes } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import {
  type ChangeRequest,
  parseRequest,
  requestKeyOf,
  type RequestSource,
  requestsPrefix,
  targetOf,
  whyInvalid,
} from "../../settings/index.ts";
import type { Change } from "../changes/index.ts";
import { commit, RefusedWrite, type Write, writeOf } from "../writes/index.ts";
import { planRequest } from "./decide.ts";
import { isSameValue } from "./decisions.ts";

/** In each round, at least one of the jobs that compete succeeds. */
const roundsMax = 100;

/** What a run of `quorate apply` has read. */
export interface Applied {
  readonly by: string;
  readonly source: RequestSource;
  readonly prefix: Uint8Array;
  /** What it adds to its record. */
  readonly record: ChangeRequest["record"];
  /** Says whether the files replace this request, which an earlier run has made for the same environment. */
  readonly supersedes: (request: ChangeRequest) => boolean;
  readonly beforeWithdrawal: (id: Uint8Array) => Promise<void>;
}

interface Version {
  readonly id: Uint8Array;
  readonly revision: number;
}

export interface Superseded extends Version {
  /** Only the user's own request is withdrawn. */
  readonly isOwn: boolean;
}

interface Search {
  readonly target: Uint8Array;
  readonly changes?: readonly Change[];
  readonly named?: ChangeRequest["named"];
  readonly applied?: Applied | undefined;
}

interface Found {
  readonly revision: number;
  readonly equal: Version | undefined;
  readonly superseded: readonly Superseded[];
  /** The revisions of all requests, which differ after anybody has opened, edited or closed one. */
  readonly state: string;
}

function isSupersededBy(request: ChangeRequest, { source, supersedes }: Applied): boolean {
  return (
    request.source?.app === source.app && request.source.env === source.env && supersedes(request)
  );
}

async function search(
  etcd: Etcd,
  { target, changes = [], named = [], applied }: Search,
): Promise<Found> {
  const wanted = new Map(changes.map((change) => [latin1FromBytes(change.key), writeOf(change)]));
  const isWanted = ({ key, value, replaces }: ChangeRequest["changes"][number]): boolean => {
    const write = wanted.get(latin1FromBytes(key));
    return write?.replaces === replaces && isSameValue(value, write.value);
  };
  const isEqual = ({ changes: requested, record, named: has }: ChangeRequest): boolean =>
    requested.length === changes.length &&
    requested.every(isWanted) &&
    named.every((key) => has?.includes(key)) &&
    (applied === undefined || isSameValue(record, applied.record));
  const superseded: Superseded[] = [];
  let equal: Version | undefined;
  let revision = 0;
  let state = "";
  for await (const page of etcd.list({ prefix: requestKeyOf(target) }).pages()) {
    revision ||= page.revision;
    for (const { keyBytes, bytes, modRevision } of page.pairs) {
      state += `${modRevision},`;
      const version = { id: keyBytes.subarray(requestsPrefix.length), revision: modRevision };
      const request = parseRequest(bytes);
      if ("problem" in request || whyInvalid(version.id, request) !== undefined) continue;
      if (isEqual(request)) equal ??= version;
      else if (applied !== undefined && isSupersededBy(request, applied))
        superseded.push({ ...version, isOwn: request.by === applied.by });
    }
  }
  return { revision, equal, superseded, state };
}

/** Searches again if the write is refused while somebody else changes the requests. */
async function withRequests<Result>(
  etcd: Etcd,
  wanted: Search,
  write: (found: Found) => Promise<Result>,
): Promise<Result> {
  let found = await search(etcd, wanted);
  for (let round = 1; ; round++) {
    for (const { id, isOwn } of found.superseded)
      if (isOwn) await wanted.applied?.beforeWithdrawal(id);
    try {
      return await write(found);
    } catch (error) {
      if (!(error instanceof RefusedWrite) || round === roundsMax) throw error;
      const { state } = found;
      found = await search(etcd, wanted);
      if (found.state === state) throw error;
    }
  }
}

const withdrawalsOf = ({ superseded }: Found): Write[] =>
  superseded
    .filter(({ isOwn }) => isOwn)
    .map(({ id, revision }) => ({ key: requestKeyOf(id), replaces: revision, value: undefined }));

async function withdraw(etcd: Etcd, found: Found): Promise<readonly Superseded[]> {
  const writes = withdrawalsOf(found);
  if (writes.length > 0) await commit(etcd, { writes });
  return found.superseded;
}

/** Only reads, for a dry run. A request for exactly `changes` is not superseded. */
export const findSuperseded = async (etcd: Etcd, wanted: Search): Promise<readonly Superseded[]> =>
  (await search(etcd, wanted)).superseded;

export const withdrawSuperseded = (etcd: Etcd, wanted: Search): Promise<readonly Superseded[]> =>
  withRequests(etcd, wanted, (found) => withdraw(etcd, found));

interface Opening {
  readonly id: Uint8Array;
  readonly changes: readonly Change[];
  readonly statement: Omit<ChangeRequest, "changes" | "source" | "record">;
  readonly applied?: Applied | undefined;
  /** The size of the record of `apply` that the approval will write. */
  readonly recordBytes?: number | undefined;
}

interface Opened extends Version {
  readonly wasOpen: boolean;
  readonly superseded: readonly Superseded[];
}

/**
 * Returns the function that opens the request. Of several simultaneous jobs with the same changes, one opens
 * it, and the others find it.
 *
 * @throws RefusedWrite if the changes cannot be requested.
 */
export function planOpening({
  id,
  changes,
  statement,
  applied,
  recordBytes,
}: Opening): (etcd: Etcd) => Promise<Opened> {
  const planned = planRequest(
    id,
    changes,
    { ...statement, source: applied?.source, record: applied?.record },
    0,
    recordBytes,
  );
  const target = targetOf(id);
  return (etcd) =>
    withRequests(etcd, { target, changes, named: statement.named, applied }, async (found) => {
      if (found.equal !== undefined)
        return { ...found.equal, wasOpen: true, superseded: await withdraw(etcd, found) };
      const revision = await commit(etcd, {
        ...planned,
        writes: [...planned.writes, ...withdrawalsOf(found)],
        unchanged: { prefix: requestKeyOf(target), revision: found.revision },
      });
      return { id, revision, wasOpen: false, superseded: found.superseded };
    });
}
