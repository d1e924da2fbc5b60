// Derives a cluster's initial members and their IDs as etcd does, so that the same flags give the same IDs.
import { compareId64, encodeUtf8, type Id64, printedUrl, urlProblem } from "../../base/index.ts";
import type { Member } from "../../core/membership/index.ts";
import { differenceOfUrls, type ResolveHost } from "./same-urls.ts";

/** SHA-1, from the host. */
export type Sha1 = (bytes: Uint8Array) => Uint8Array;

/** Parses `name=url,name=url`. A name may appear several times, once for each of its URLs. */
export function parseInitialCluster(text: string): Map<string, string[]> {
  const cluster = new Map<string, string[]>();
  for (const pair of text.split(",")) {
    if (pair === "") continue;
    const cut = pair.indexOf("=");
    const [name, given] = cut < 0 ? [pair, ""] : [pair.slice(0, cut), pair.slice(cut + 1)];
    const url = given.trim();
    const problem = urlProblem(url);
    if (problem !== undefined) throw new Error(`error setting up initial cluster: ${problem}`);
    cluster.set(name, [...(cluster.get(name) ?? []), printedUrl(url)].toSorted());
  }
  return cluster;
}

/** First eight bytes of SHA-1 over the sorted URLs and the token (membership.computeMemberID). */
export function memberIdOf(peerUrls: readonly string[], token: string, sha1: Sha1): Id64 {
  return firstEightBytes(sha1(encodeUtf8([...peerUrls].toSorted().join("") + token)));
}

/** First eight bytes of SHA-1 over the member IDs, sorted in ascending order and written as eight bytes each. */
export function clusterIdOf(memberIds: readonly Id64[], sha1: Sha1): Id64 {
  const bytes = new Uint8Array(8 * memberIds.length);
  const view = new DataView(bytes.buffer);
  for (const [at, id] of memberIds.toSorted(compareId64).entries()) view.setBigUint64(8 * at, id);
  return firstEightBytes(sha1(bytes));
}

const firstEightBytes = (digest: Uint8Array): Id64 =>
  new DataView(digest.buffer, digest.byteOffset).getBigUint64(0);

export interface InitialMembers {
  readonly members: readonly Member[];
  readonly local: Member;
  readonly clusterId: Id64;
}

interface InitialOptions {
  readonly name: string;
  readonly initialCluster: string;
  readonly token: string;
}

/** The members of --initial-cluster. This member must be among them, and URLs must be unique. */
export function namedMembers(
  options: InitialOptions,
  sha1: Sha1,
): { readonly members: readonly Member[]; readonly local: Member } {
  const cluster = parseInitialCluster(options.initialCluster);
  const members = [...cluster].map(([name, peerUrls]): Member => {
    const id = memberIdOf(peerUrls, options.token, sha1);
    return { id, name, peerUrls, isLearner: false, clientUrls: [] };
  });
  members.sort((a, b) => compareId64(a.id, b.id));
  const local = members.find((member) => member.name === options.name);
  if (local === undefined) {
    throw new Error(
      `couldn't find local name ${JSON.stringify(options.name)} in the initial cluster configuration`,
    );
  }
  const urls = members.flatMap(({ peerUrls }) => peerUrls);
  if (new Set(urls).size < urls.length) {
    const pairs = members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
    throw new Error(`initial cluster ${pairs.toSorted().join(",")} has duplicate url`);
  }
  return { members, local };
}

/** Returns the initial members, and the cluster ID that is derived from their IDs. */
export function initialMembers(options: InitialOptions, sha1: Sha1): InitialMembers {
  const { members, local } = namedMembers(options, sha1);
  return {
    members,
    local,
    clusterId: clusterIdOf(
      members.map(({ id }) => id),
      sha1,
    ),
  };
}

/** Checks that --initial-cluster lists this member with its advertised URLs (ServerConfig.VerifyBootstrap). */
export async function checkAdvertised(
  { name, peerUrls }: { readonly name: string; readonly peerUrls: readonly string[] },
  listed: readonly string[],
  resolve: ResolveHost,
): Promise<void> {
  const urls = peerUrls.toSorted();
  const why = await differenceOfUrls(urls, listed, resolve);
  if (why === undefined) return;
  const missing = listed.filter((url) => !urls.includes(url)).map((url) => `${name}=${url}`);
  if (missing.length > 0) {
    throw new Error(
      `--initial-cluster has ${missing.join(",")} ` +
        `but missing from --initial-advertise-peer-urls=${urls.join(",")} (${why})`,
    );
  }
  const unlisted = urls.filter((url) => !listed.includes(url));
  throw new Error(
    `--initial-advertise-peer-urls has ${unlisted.join(",")} ` +
      `but missing from --initial-cluster=${urls.map((url) => `${name}=${url}`).join(",")}`,
  );
}
