// Finds the keys that can have anything to do with some settings, without working out any key's name.
//
// All spellings of a name have the same letters and digits. Two settings override each other, share a list or
// collide only if those of one, up to its first index, begin those of the other.
import type { Definition } from "../../settings/index.ts";

interface Node {
  isEnd: boolean;
  readonly next: Map<number, Node>;
}

const bracket = 0x5b;
/** It begins a type mark, which belongs to its key. */
const tilde = 0x7e;

/** Returns 0 for a byte that is no letter or digit of ASCII. */
function letterOf(byte: number): number {
  const lower = byte | 0x20;
  if (lower >= 0x61 && lower <= 0x7a) return lower;
  return byte >= 0x30 && byte <= 0x39 ? byte : 0;
}

/** With a letter in the separator, two spellings of a name may differ in their letters. */
export const hasRelatedNames = ({ separator }: { readonly separator: string }): boolean =>
  Buffer.from(separator).every((byte) => letterOf(byte) === 0);

/** The names are keys without their prefix. */
export class RelatedNames {
  readonly #root: Node = { isEnd: false, next: new Map() };

  /** Returns the names that are related to these in a definition. */
  static of(definition: Pick<Definition, "separator">, names: Iterable<Uint8Array>): RelatedNames {
    const related = new RelatedNames();
    // The empty name is related to all.
    for (const name of hasRelatedNames(definition) ? names : [new Uint8Array()]) related.add(name);
    return related;
  }

  /** Keeps the related keys. The reason why a prefix is unread stays as it is. */
  select<Key extends { readonly name: Uint8Array }, Unread extends string>(
    content: readonly Key[] | Unread,
  ): readonly Key[] | Unread {
    return typeof content === "string" ? content : content.filter(({ name }) => this.has(name));
  }

  add(name: Uint8Array): void {
    let node = this.#root;
    for (const byte of name) {
      if (byte === bracket || byte === tilde) break;
      const letter = letterOf(byte);
      if (letter === 0) continue;
      if (!node.next.has(letter)) node.next.set(letter, { isEnd: false, next: new Map() });
      node = node.next.get(letter)!;
    }
    node.isEnd = true;
  }

  /** It may also be true for a name that is not related. */
  has(name: Uint8Array): boolean {
    let node: Node | undefined = this.#root;
    for (let at = 0; at < name.length && !node.isEnd; at++) {
      const byte = name[at]!;
      if (byte === bracket || byte === tilde) break;
      const letter = letterOf(byte);
      if (letter !== 0) node = node.next.get(letter);
      if (node === undefined) return false;
    }
    return true;
  }
}
