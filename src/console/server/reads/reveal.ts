// One difference with its secrets, for a user who has pressed Show. The list around it is not read again.
import { isCompacted } from "../../../client/index.ts";
import { difference, type DiffLine, unescaped } from "../../../values/index.ts";
import type { Context } from "../context.ts";

interface Side {
  readonly key: string;
  readonly revision: number;
}

/** Where the two values of a difference are stored. */
export interface Sides {
  readonly before?: Side | undefined;
  readonly after?: Side | undefined;
}

export const compactedLine: DiffLine = {
  kind: "gap",
  parts: ["the previous value was compacted", "", ""],
};

export async function reveal({ etcd, signal }: Context, sides: Sides): Promise<DiffLine[]> {
  const read = async (side: Side | undefined): Promise<Uint8Array | undefined> =>
    side && (await etcd.get(unescaped(side.key), { revision: side.revision, signal }))?.bytes;
  const after = await read(sides.after);
  try {
    return difference(await read(sides.before), after, "full");
  } catch (error) {
    if (!isCompacted(error)) throw error;
    return [compactedLine, ...difference(undefined, after, "full")];
  }
}
