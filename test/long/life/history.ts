// The judge's own copy of every revision. It shares no code with the server, and is never compacted.
import { crc32 } from "node:zlib";

/** A put, or a deletion if it has no value. A key that was read is the put that wrote it. */
export interface Change {
  readonly key: string;
  readonly revision: number;
  /** See `digestOf`. */
  readonly value?: string | undefined;
  readonly createRevision?: number;
  readonly hasLease?: boolean;
}

/** Stands for a value. Clients begin each value with a serial number, so no two are equal. */
export const digestOf = (value: string): string =>
  `${Buffer.from(value.slice(0, 12)).toString()}#${crc32(value).toString(16)}`;

export const lineOf = ({ key, revision, value = "deleted" }: Change): string =>
  `${key}@${revision}=${value}`;

export class History {
  /** The newest revision that is known. */
  revision = 1;
  readonly #byRevision = new Map<number, readonly Change[]>();
  /** For each key, what it held from which revision on. */
  readonly #byKey = new Map<string, { from: number; change: Change | undefined }[]>();

  append(revision: number, changes: readonly Change[]): void {
    this.revision = revision;
    this.#byRevision.set(revision, changes);
    for (const change of changes) {
      const versions = this.#byKey.get(change.key) ?? [];
      versions.push({ from: revision, change: change.value === undefined ? undefined : change });
      this.#byKey.set(change.key, versions);
    }
  }

  /** From the revision `bumped` on, the keys are those of `restored` again. */
  restore(restored: number, bumped: number): void {
    for (const [key, versions] of this.#byKey) {
      versions.push({ from: bumped, change: this.get(key, restored) });
    }
    this.revision = bumped;
  }

  changesAt(revision: number): readonly Change[] {
    return this.#byRevision.get(revision) ?? [];
  }

  get(key: string, revision: number): Change | undefined {
    return this.#byKey.get(key)?.findLast(({ from }) => from <= revision)?.change;
  }

  /** The keys below a prefix, in order. */
  list(prefix: string, revision: number): Change[] {
    const keys = [...this.#byKey.keys()].filter((key) => key.startsWith(prefix));
    return keys.flatMap((key) => this.get(key, revision) ?? []).sort(byKey);
  }
}

const byKey = (a: Change, b: Change): number => (a.key < b.key ? -1 : 1);
