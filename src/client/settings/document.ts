// The settings of one read, as the JSON that `render` writes for them.
import {
  checkedTreeOf,
  hasInexactInteger,
  jsonText,
  jsonValueOf,
  type Layer,
  memoized,
  nameInFormat,
  refuse,
  type Setting,
  settingsOf,
  type Tree,
  typedTextOf,
} from "../../settings/index.ts";

const nameOf = nameInFormat({ format: "json", keepsCase: false });

const wouldRound = memoized((setting: Setting): boolean =>
  hasInexactInteger(jsonValueOf(typedTextOf(setting))),
);

/** A mark never makes a reader refuse, so a marked value that JavaScript would round stays text. */
const withoutRounding = (setting: Setting): Setting =>
  setting.type !== undefined && wouldRound(setting) ? { ...setting, type: "string" } : setting;

export class SettingsDocument {
  /** The output of `render --format json`, except that a number which JavaScript would round is text. */
  readonly json: string;
  readonly bytes: Uint8Array;
  readonly separator: string;
  /** They include an empty map that a later layer has filled, which `tree` lacks. */
  readonly settings: readonly Setting[];
  readonly tree: Tree<Setting>;

  /** @throws OperationError for what `render` refuses, and for a list with an integer beyond 2^53. */
  constructor(layers: readonly Layer[], separator: string) {
    this.separator = separator;
    this.settings = settingsOf(layers, { separator, nameOf }).settings.map(withoutRounding);
    this.tree = checkedTreeOf(this.settings);
    this.json = jsonText(this.tree, { isAllStrings: false });
    this.bytes = Buffer.from(this.json);
    const inexact = this.settings.find((setting) => wouldRound(setting));
    if (inexact !== undefined)
      refuse(inexact, "has an integer beyond 2^53, which JavaScript would round. Put it in quotes");
  }

  /** Returns the setting at or above a path, or else says what the object has there. */
  find(path: readonly string[]): Setting | "map" | "nothing" {
    let { tree } = this;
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
