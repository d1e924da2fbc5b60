// Measures how soon a serializable read on a follower sees an acknowledged write.
import {
  decodeRangeResponse,
  encodePutRequest,
  encodeRangeRequest,
  makePutRequest,
  makeRangeRequest,
} from "../../src/core/proto/index.ts";
import type { Kind } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { Channel } from "../channel.ts";

const text = new TextEncoder();

/** Writes through the leader and reads at its followers in turn. */
export async function followerReads(kind: Kind, writes: number): Promise<Record<string, number>> {
  await using cluster = await TestCluster.start([kind, kind, kind], { readyMilliseconds: 120_000 });
  const leader = await cluster.leader();
  const followers = cluster.members.filter((one) => one !== leader);
  const to = new Channel(leader.endpoint);
  const from = followers.map(({ endpoint }) => new Channel(endpoint));
  const waits: number[] = [];
  const warm = 100;
  for (let at = 0; at < warm + writes; at++) {
    const key = text.encode(`${at}`);
    const put = encodePutRequest(makePutRequest({ key, value: key }));
    await to.call("KV/Put", put);
    const sinceMs = performance.now();
    const read = encodeRangeRequest(makeRangeRequest({ key, serializable: true }));
    let asked = 0;
    const ask = async (): Promise<boolean> => {
      asked++;
      const answer = await from[at % 2]!.call("KV/Range", read);
      return decodeRangeResponse(answer).count > 0;
    };
    while (!(await ask()));
    if (at >= warm) waits.push(asked === 1 ? 0 : performance.now() - sinceMs);
  }
  for (const channel of [to, ...from]) channel.close();
  const late = waits.filter((ms) => ms > 0);
  return {
    "% found at once": 100 * (1 - late.length / waits.length),
    "p99 ms until found": waits.toSorted((a, b) => a - b)[Math.floor(0.99 * waits.length)]!,
  };
}
