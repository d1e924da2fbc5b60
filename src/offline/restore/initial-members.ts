// Derives the initial members of a restored cluster from the flags, as a starting member would.
import { createHash } from "node:crypto";
import { lookup } from "node:dns/promises";
import { urlProblem } from "../../base/index.ts";
import {
  checkAdvertised,
  type InitialMembers,
  initialMembers,
  type ResolveHost,
} from "../../io/initial-cluster/index.ts";

export interface InitialMemberOptions {
  /** Name of the member being restored. It must appear in `initialCluster`. */
  readonly name: string;
  /** `name=url,name=url` */
  readonly initialCluster: string;
  readonly initialClusterToken: string;
  readonly peerUrls: readonly string[];
}

const sha1 = (bytes: Uint8Array): Uint8Array => createHash("sha1").update(bytes).digest();

/** Names are looked up only where the flags spell a URL differently. */
const resolveHost: ResolveHost = async (host) => (await lookup(host)).address;

/** Throws with etcd's text when the flags do not fit together. */
export async function checkedInitialMembers(
  options: InitialMemberOptions,
): Promise<InitialMembers> {
  const { name } = options;
  const peerUrls = options.peerUrls.map((url) => url.trim());
  for (const url of peerUrls) {
    const problem = urlProblem(url);
    if (problem !== undefined) throw new Error(problem);
  }
  const initial = membersOf(options);
  await checkAdvertised({ name, peerUrls }, initial.local.peerUrls, resolveHost);
  return initial;
}

function membersOf({
  name,
  initialCluster,
  initialClusterToken,
}: InitialMemberOptions): InitialMembers {
  try {
    return initialMembers({ name, initialCluster, token: initialClusterToken }, sha1);
  } catch (error) {
    // Tools omit the prefix that a starting member adds to this message.
    throw new Error((error as Error).message.replace(/^error setting up initial cluster: /, ""));
  }
}
