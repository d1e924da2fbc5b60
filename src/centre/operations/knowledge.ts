// The applications that a user may read. Nearly every operation needs them, because a schema hides secrets.
import type { Etcd } from "../../client/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { readApplications, readApplicationsVersion } from "../applications/index.ts";
import type { Permissions } from "../permissions/index.ts";
import type { ReviewContext } from "../review/index.ts";
import { Secrets } from "../secrets/index.ts";

export type Knowledge = ReviewContext;

interface Reader {
  readonly etcd: Etcd;
  readonly clock: Pick<Clock, "nowMs">;
  readonly signal?: AbortSignal | undefined;
}

interface Cached extends Pick<Knowledge, "known" | "secrets"> {
  readonly version: () => string;
  readonly sinceMs: number;
}

/** A restore can give a revision to another value, so nothing that was parsed is trusted for longer than this. */
const trustedMs = 300_000;

const byClient = new WeakMap<Etcd, Cached>();

export async function readKnowledge(reader: Reader, permissions: Permissions): Promise<Knowledge> {
  const { etcd, signal, clock } = reader;
  const cached = byClient.get(etcd);
  if (
    cached !== undefined &&
    clock.nowMs() - cached.sinceMs < trustedMs &&
    cached.version() === (await readApplicationsVersion(etcd, { permissions, signal }))
  )
    return { etcd, signal, permissions, known: cached.known, secrets: cached.secrets };
  const known = await readApplications(etcd, { permissions, signal });
  const secrets = new Secrets(known.applications);
  byClient.set(etcd, { known, secrets, version: known.version, sinceMs: clock.nowMs() });
  return { etcd, signal, permissions, known, secrets };
}
