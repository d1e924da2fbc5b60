// The members with which `quorate backup verify --live` compares the backup.
import type { LiveMember } from "../../backup/index.ts";
import { type Etcd, isCompacted } from "../../client/index.ts";
import { hashTimeoutMs } from "../../client/wire/index.ts";
import { nameOf, nextPoll, pollMs, seenMembers } from "../../operations/members/index.ts";

/** All voters, also those that the endpoints leave out. A learner refuses HashKV. */
export async function liveMembers(etcd: Etcd, timeoutMs: number): Promise<LiveMember[]> {
  const voters = (await seenMembers(etcd, timeoutMs)).filter(({ member }) => !member.isLearner);
  const members = voters.map(({ member, endpoint, status }) => ({
    name: nameOf(member),
    async hash(revision: number) {
      if (status === undefined) throw new Error(`it does not answer at ${endpoint ?? "any URL"}`);
      for (let [reached, waitedMs] = [status.revision, 0]; reached < revision; waitedMs += pollMs) {
        if (waitedMs >= timeoutMs) throw new Error(`it is only at revision ${reached}`);
        await nextPoll();
        reached = (await etcd.maintenance.status({ endpoint: endpoint! })).revision;
      }
      const { hash, compactRevision } = await etcd.maintenance
        .hashKv(revision, { endpoint: endpoint!, timeoutMs: hashTimeoutMs(status.databaseBytes) })
        .catch((error: unknown) => {
          throw isCompacted(error) ? new Error(`it has compacted revision ${revision}`) : error;
        });
      return { hash, compactRevision, revision };
    },
  }));
  return members.toSorted((a, b) => a.name.localeCompare(b.name));
}
