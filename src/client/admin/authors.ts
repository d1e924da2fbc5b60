// Who made a change. Only Quorate's members know: Go's etcd responds with Code.Unimplemented.
import { AuthorsAvailability, type ChangeAuthor, AuthorKind } from "../../core/proto/index.ts";
import { type Bytes, toBytes } from "../keys.ts";
import { checkArgument, is } from "../options.ts";
import type { Session } from "../session.ts";
import { methods } from "../wire/index.ts";
import type { AtMember } from "./maintenance.ts";

/** A put or a deletion of one key. For a pair or a watch event, the revision is its `modRevision`. */
export interface KeyChange {
  readonly key: Bytes;
  readonly revision: number;
}

/** Who made a change. `lease` means that the key's lease expired, or that root revoked it. */
export type Author =
  | { readonly kind: "user"; readonly name: string }
  | { readonly kind: "lease" }
  | { readonly kind: "unknown" };

/** What a member has recorded. */
export interface MemberAuthors {
  /**
   * One for each change, in order. It is undefined if the revision did not change the key, or if the
   * change is compacted.
   */
  readonly authors: readonly (Author | undefined)[];
  /** Why all authors are unknown: auth is off, or the member was told not to record them. */
  readonly unavailable?: "auth-off" | "not-recorded";
}

/** The limits of one request. The first is the server's, and the second fits any `--max-request-bytes`. */
const changesMax = 1000;
const keyBytesMax = 256 * 1024;

/** Who made a change. With Go's etcd each call throws an `EtcdError` with `Code.Unimplemented`. */
export class Authors {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  /**
   * Asks a member for the authors of any number of changes. Each member has its own record, so another
   * one may know an author that is unknown here. It throws unless the user may read all of the keys.
   */
  async of(changes: readonly KeyChange[], options?: AtMember): Promise<MemberAuthors> {
    const authors: (Author | undefined)[] = [];
    for (const batch of batchesOf(changes)) {
      const response = await this.#session.call(methods.authors, { changes: batch }, options);
      if (response.availability !== AuthorsAvailability.AVAILABLE) {
        const isAuthOff = response.availability === AuthorsAvailability.AUTH_OFF;
        const unavailable = isAuthOff ? "auth-off" : "not-recorded";
        return { authors: changes.map(() => ({ kind: "unknown" })), unavailable };
      }
      authors.push(...response.authors.map(authorOf));
    }
    return { authors };
  }
}

/** Returns at least one batch, so that a call without changes tells whether authors are available. */
function batchesOf(changes: readonly KeyChange[]): { key: Uint8Array; revision: number }[][] {
  const batches: { key: Uint8Array; revision: number }[][] = [[]];
  let bytes = 0;
  for (const change of changes) {
    checkArgument("revision", change.revision, is.count);
    const key = toBytes(change.key);
    const { length } = batches.at(-1)!;
    if (length === changesMax || (length > 0 && bytes + key.length > keyBytesMax)) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)!.push({ key, revision: change.revision });
    bytes += key.length;
  }
  return batches;
}

function authorOf({ kind, name }: ChangeAuthor): Author | undefined {
  if (kind === AuthorKind.NO_SUCH_CHANGE) return undefined;
  if (kind === AuthorKind.USER) return { kind: "user", name };
  return kind === AuthorKind.LEASE ? { kind: "lease" } : { kind: "unknown" };
}
