// The settings of one read, as the JSON that `render` writes for them.
import {
  checkedTreeOf,
  hasInexactInteger,
  isTypedValue,
  jsonText,
  type Layer,
  refuse,
  type Setting,
  settingsOf,
  type Tree,
  valueText,
} from "../../settings/index.ts";

export class SettingsDocument {
  /** Exactly the output of `render --format json`. */
  readonly json: string;
  readonly separator: string;
  readonly #settings: readonly Setting[];
  #tree: Tree<Setting> | undefined;

  /** @throws OperationError for what `render` refuses, and for a list with an integer beyond 2^53. */
  constructor(layers: readonly Layer[], separator: string) {
    this.separator = separator;
    this.#settings = settingsOf(layers, { separator, nameOf: (property) => property }).settings;
    this.json = jsonText(this.#settings, { isAllStrings: false });
    for (const setting of this.#settings) {
      const text = valueText(setting);
      if (isTypedValue(text) && hasInexactInteger(text))
        refuse(
          setting,
          "has an integer beyond 2^53, which JavaScript would round. Put it in quotes",
        );
    }
  }

  /** The settings that are in the object. An empty map that a later layer has filled is not. */
  get settings(): Setting[] {
    return this.#settings.filter((setting) => this.find(setting.path) === setting);
  }

  /** Returns the setting at or above a path, or else says what the object has there. */
  find(path: readonly string[]): Setting | "map" | "nothing" {
    this.#tree ??= checkedTreeOf(this.#settings);
    let tree = this.#tree;
    for (const part of path) {
      const node = tree.get(part);
      if (node === undefined) return "nothing";
      if (node.children === undefined) return node.setting;
      tree = node.children;
    }
    return "map";
  }

  /** Returns a new object, in which some settings have other values. */
  toObject(replaced: Iterable<readonly [Setting, unknown]> = []): unknown {
    type Fields = Record<string, unknown>;
    const root = JSON.parse(this.json) as Fields;
    for (const [{ path }, value] of replaced) {
      // JSON.parse has made each name an own property, so `__proto__` is an ordinary name here.
      let parent = root;
      for (const part of path.slice(0, -1)) parent = parent[part] as Fields;
      parent[path.at(-1)!] = value;
    }
    return root;
  }
}
