// Arranges settings as nested maps, as JSON and YAML have them.
import type { Entry } from "./names.ts";

interface Node<Leaf> {
  /** The setting of a leaf, or the first setting below a map. */
  readonly setting: Leaf;
  readonly children?: Tree<Leaf>;
}

export type Tree<Leaf> = Map<string, Node<Leaf>>;

/** If a name is both a value and a map, `onCollision` is called and the map takes the place of the value. */
export function treeOf<Leaf extends Pick<Entry, "path">>(
  settings: readonly Leaf[],
  onCollision: (value: Leaf, below: Leaf) => void,
): Tree<Leaf> {
  const root: Tree<Leaf> = new Map();
  // Shorter paths go first, so a collision always shows as a leaf on the way down.
  for (const setting of settings.toSorted((a, b) => a.path.length - b.path.length)) {
    const { path } = setting;
    let tree = root;
    for (let at = 0; at < path.length - 1; at++) {
      const node = tree.get(path[at]!);
      let children = node?.children;
      if (children === undefined) {
        if (node !== undefined) onCollision(node.setting, setting);
        children = new Map();
        tree.set(path[at]!, { setting, children });
      }
      tree = children;
    }
    tree.set(path.at(-1)!, { setting });
  }
  return root;
}
