// The applications that a user may read. Nearly every operation needs them, because a schema hides secrets.
import { latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isPermissionDenied } from "../../client/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { applicationsPrefix, readApplications } from "../applications/index.ts";
import type { Permissions } from "../permissions/index.ts";
import { intersect, listRanges, rangeOf } from "../ranges/index.ts";
import type { ReviewContext } from "../review/index.ts";
import { Secrets } from "../secrets/index.ts";
import { fingerprintOf } from "./fingerprint.ts";

export type Knowledge = ReviewContext;

interface Reader {
  readonly etcd: Etcd;
  readonly clock: Pick<Clock, "nowMs">;
  readonly signal?: AbortSignal | undefined;
}

interface Cached extends Pick<Knowledge, "known" | "secrets"> {
  /** Undefined after a client's first read, so that a command, which reads once, pays nothing for the cache. */
  readonly versions: string | undefined;
  readonly sinceMs: number;
}

/** A restore can give a revision to another value, so nothing that was parsed is trusted for longer than this. */
const trustedMs = 300_000;

const byClient = new WeakMap<Etcd, Cached>();

/** Changes whenever a definition, schema or list of secrets is written, or becomes readable or unreadable. */
async function readVersions({ etcd, signal }: Reader, permissions: Permissions): Promise<string> {
  const range = rangeOf({ prefix: applicationsPrefix });
  const ranges = permissions.kind === "limited" ? intersect(permissions.readable, range) : [range];
  const parts = ranges.flatMap(({ from, to }) => [from, to].map(latin1FromBytes));
  try {
    for await (const pair of listRanges(etcd, ranges, { keysOnly: true, signal }))
      parts.push(`${latin1FromBytes(pair.keyBytes)} ${pair.modRevision}`);
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
    return "denied";
  }
  return fingerprintOf(parts);
}

export async function readKnowledge(reader: Reader, permissions: Permissions): Promise<Knowledge> {
  const { etcd, signal, clock } = reader;
  const cached = byClient.get(etcd);
  // The versions are read first, so the cached applications are never older than they are.
  const versions = cached && (await readVersions(reader, permissions));
  const last = cached && clock.nowMs() - cached.sinceMs < trustedMs ? cached : undefined;
  if (last !== undefined && last.versions === versions)
    return { etcd, signal, permissions, known: last.known, secrets: last.secrets };
  const known = await readApplications(etcd, { permissions, signal });
  const secrets = await Secrets.read(etcd, known.applications, { earlier: last?.secrets, signal });
  byClient.set(etcd, { known, secrets, versions, sinceMs: last?.sinceMs ?? clock.nowMs() });
  return { etcd, signal, permissions, known, secrets };
}
