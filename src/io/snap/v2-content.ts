// Reads the v2 store in a snapshot. Before 3.6 it is where etcd keeps the members, and it can hold keys.
import { decodeUtf8, type Id64, id64FromHex } from "../../base/index.ts";
import { type Member, parseConfChangeContext } from "../../core/membership/index.ts";
import type { Snapshot } from "../../core/proto/index.ts";
import type { StoredMembership } from "./v2-store.ts";

export interface V2Content extends StoredMembership {
  /** The paths of the keys that clients stored, and of v2 users and roles. */
  readonly keys: readonly string[];
  /** Learners that the store lists as voters, which `member update` causes in early versions of 3.5. */
  readonly mislisted: readonly Id64[];
}

interface Node {
  readonly Path: string;
  readonly Value: string;
  /** Null for a leaf. */
  readonly Children: Readonly<Record<string, Node>> | null;
}

/** Returns undefined if the snapshot's data is not a v2 store. Who votes is taken from raft's configuration. */
export function readV2Store({ data, metadata }: Snapshot): V2Content | undefined {
  const learners = metadata?.confState?.learners ?? [];
  try {
    const { Root: root } = JSON.parse(decodeUtf8(data) ?? "") as { Root: Node };
    const { 0: cluster, ...others } = root.Children!;
    const { members, removed_members: removed, version } = cluster!.Children!;
    const listed = Object.entries(members?.Children ?? {}).map(([name, node]) =>
      memberOf(name, node),
    );
    return {
      members: listed.map((member) => ({ ...member, isLearner: learners.includes(member.id) })),
      mislisted: learners.filter((id) => listed.some((one) => one.id === id && !one.isLearner)),
      removed: Object.keys(removed?.Children ?? {}).map((name) => id64FromHex(name)),
      clusterVersion: version?.Value,
      // Skip the flag that enables v2 auth, which remains after its users and roles are deleted.
      keys: Object.values(others)
        .flatMap(leavesOf)
        .filter((path) => path !== "/2/enabled"),
    };
  } catch {
    return undefined;
  }
}

/** A member's two nodes hold the fields of its record in the database, without the id. */
function memberOf(name: string, { Children: nodes }: Node): Member {
  const fields = {
    ...(JSON.parse(nodes!["raftAttributes"]!.Value) as object),
    ...(JSON.parse(nodes!["attributes"]?.Value ?? "{}") as object),
  };
  const { member } = parseConfChangeContext(JSON.stringify({ ...fields, id: 0 }))!;
  return { ...member, id: id64FromHex(name) };
}

const leavesOf = (node: Node): string[] =>
  node.Children === null ? [node.Path] : Object.values(node.Children).flatMap(leavesOf);
