// The settings of one read, as the JSON that `render` writes for them.
import {
  checkedTreeOf,
  hasInexactInteger,
  jsonText,
  jsonValueOf,
  type Layer,
  refuse,
  type Setting,
  settingsOf,
  type Tree,
  typedTextOf,
} from "../../settings/index.ts";

const wouldRound = (setting: Setting): boolean =>
  hasInexactInteger(jsonValueOf(typedTextOf(setting)));

/** A mark never makes a reader refuse, so a marked value that JavaScript would round stays text. */
const withoutRounding = (setting: Setting): Setting =>
  setting.type !== undefined && wouldRound(setting) ? { ...setting, type: "string" } : setting;

export class SettingsDocument {
  /** The output of `render --format json`, except that a number which JavaScript would round is text. */
  readonly json: string;
  readonly bytes: Uint8Array;
  readonly separator: string;
  readonly #settings: readonly Setting[];
  #tree: Tree<Setting> | undefined;

  /** @throws OperationError for what `render` refuses, and for a list with an integer beyond 2^53. */
  constructor(layers: readonly Layer[], separator: string) {
    this.separator = separator;
    const { settings } = settingsOf(layers, { separator, nameOf: (property) => property });
    this.#settings = settings.map(withoutRounding);
    this.json = jsonText(this.#settings, { isAllStrings: false });
    this.bytes = Buffer.from(this.json);
    const inexact = this.#settings.find(wouldRound);
    if (inexact !== undefined)
      refuse(inexact, "has an integer beyond 2^53, which JavaScript would round. Put it in quotes");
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
