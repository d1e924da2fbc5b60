// Finds the files that a test uses: its imports, the programs that it starts, and its data.
//
// A module uses what it imports, every path that its strings name, and the data below its folder if it
// asks where it is. A path in bin/ or dist/ stands for the build, and so for its sources. This errs on
// the side of too much, and says so where a module may read any file.
import { dirname, join } from "node:path/posix";
import { parseSync } from "rolldown/utils";
import { type Import, importsOf } from "../imports.ts";

export interface Tree {
  readonly files: readonly string[];
  read(file: string): string;
}

export interface Inputs {
  readonly files: ReadonlySet<string>;
  /** If false, the test may use any other file too. */
  readonly isComplete: boolean;
}

interface Uses {
  /** These load whenever the module does. */
  readonly imports: readonly Import[];
  /** These are loaded, started or read only if a certain line runs. */
  readonly onDemand: readonly string[];
  readonly isComplete: boolean;
  /** The module may start `quorate`, or turn on a member's console. */
  readonly asksForQuorate: boolean;
}

const nothing: Uses = { imports: [], onDemand: [], isComplete: true, asksForQuorate: false };

const isModule = (file: string): boolean => /\.(tsx?|[cm]js)$/.test(file);
const isProduct = (file: string): boolean => /^src\/(?!.*\.(test|fixture|fuzz)\.ts$)/.test(file);
const isShipped = (file: string): boolean => isProduct(file) || file.startsWith("tools/package/");
const isBuilt = (path: string): boolean => /^dist(\/|$)|^bin(\/(etcd|quorate|launch)|$)/.test(path);

/** `etcd`, `etcdctl` and `etcdutl` load none of this, unless the console is turned on. */
const ofQuorate = /^src\/(centre|playground|programs\/quorate)\//;
/** `quorate` loads this only for the centre's commands and for the pages. */
const ofCentre = /^src\/(centre\/|playground\/|programs\/quorate\/(console|playground)\.ts)/;

const readsWholeTree = /\bfilesMatching\(|"(ls-files|clone|--pack-destination)"|\["pack"|git clone/;
const computesPath = /\bprojectRoot[,})]|await import\((?!\s*["'`$])/;
const findsConsoleOrSibling = /console(?!\.\w+\()|dirname\((executable|tool)/i;

function withoutComments(file: string, source: string): string {
  const { comments } = parseSync(file, source);
  const starts = [0, ...comments.map(({ end }) => end)];
  return starts.map((start, at) => source.slice(start, comments[at]?.start)).join("");
}

/** Returns what may be a path in the strings of `code`, or the folder of a path that is partly computed. */
function pathsIn(code: string): string[] {
  const knowsRoot = /\bprojectRoot\b|\bjoin\((root|project), \w/.test(code);
  return [...code.matchAll(/(?<=["'`} =:])[\w./-]+/g)].flatMap(({ 0: text, index }) => {
    const before = code.slice(Math.max(0, index - 40), index);
    // /usr/bin is not ours, but ${build}/bin may be.
    if (text.startsWith("/") && !before.endsWith("}")) return [];
    const isJoined = /((root|project|dirname)(,\s*["`]|\})|new URL\(\s*["`])$/i.test(before);
    // Where a module knows the root, any quoted word may be one of its folders. "test" is `go test`.
    const isListed = knowsRoot && before.endsWith('"') && /^(?!test$)\w+$/.test(text);
    if (!isJoined && !isListed && !/\w[./]|\/\w/.test(text)) return [];
    const isCut = /[$*]/.test(code.charAt(index + text.length));
    return [isCut ? dirname(`${text}x`) : text];
  });
}

export class InputFinder {
  readonly tree: Tree;
  /** The files at or below each path. A test counts only under its own name. */
  readonly #below = new Map<string, string[]>();
  readonly #uses = new Map<string, Uses>();

  constructor(tree: Tree) {
    this.tree = tree;
    for (const file of tree.files) {
      this.#below.set(file, [file]);
      if (file.endsWith(".test.ts")) continue;
      for (let folder = dirname(file); folder !== "."; folder = dirname(folder)) {
        if (!this.#below.has(folder)) this.#below.set(folder, []);
        this.#below.get(folder)!.push(file);
      }
    }
  }

  /** With `avoidsCentre`, the caller vouches that the test runs no command or page of the centre. */
  inputsOf(test: string, { avoidsCentre = false } = {}): Inputs {
    if (avoidsCentre) return this.#walk(test, (_from, to) => ofCentre.test(to), true);
    const ofEtcd = this.#walk(test, (from, to) => ofQuorate.test(to) && !ofQuorate.test(from));
    const asks = [...ofEtcd.files].some((file) => this.#usesOf(file).asksForQuorate);
    return asks ? this.#walk(test, () => false) : ofEtcd;
  }

  /** `isNeverAsked` tells what the programs could load on demand, but do not in this test. */
  #walk(test: string, isNeverAsked: (from: string, to: string) => boolean, byName = false): Inputs {
    const files = new Set([test]);
    const passed = new Set<string>();
    for (const file of files) {
      const { imports, onDemand } = this.#usesOf(file);
      for (const { target, names } of imports) {
        const sources = byName && ofCentre.test(target) ? this.#sourcesOf(target, names) : [target];
        for (const source of sources) files.add(source);
        passed.add(target);
      }
      for (const used of onDemand)
        if (!isShipped(file) || !isNeverAsked(file, used)) files.add(used);
    }
    const isComplete = [...files].every((file) => this.#usesOf(file).isComplete);
    return { files: new Set([...files, ...passed]), isComplete };
  }

  /** The files that define `names`, if `index` only passes them on. Its other files load, but are never called. */
  #sourcesOf(index: string, names: readonly string[]): string[] {
    if (names.length === 0 || !index.endsWith("/index.ts")) return [index];
    const { staticExports } = parseSync(index, this.tree.read(index)).module;
    const exports = staticExports.flatMap(({ entries }) => entries);
    return names.map((name) => {
      const from = exports.find(({ exportName }) => exportName.name === name)?.moduleRequest?.value;
      return from?.startsWith(".") === true ? join(dirname(index), from) : index;
    });
  }

  #usesOf(file: string): Uses {
    if (!this.#uses.has(file)) this.#uses.set(file, this.#scan(file));
    return this.#uses.get(file)!;
  }

  #filesAt(path: string): string[] {
    if (isBuilt(path)) return ["tools/package/build.mjs", ...(this.#below.get("bin") ?? [])];
    return this.#below.get(path) ?? [];
  }

  #scan(file: string): Uses {
    if (!isModule(file) || !this.#below.has(file)) return nothing;
    const source = this.tree.read(file);
    const code = withoutComments(file, source);
    const all = importsOf(file, source).filter(({ isLocal }) => isLocal);
    const loaded = all.filter(({ isTypeOnly }) => !isTypeOnly);
    const knowsItsFolder = /import\.meta\.(dirname|url|resolve)/.test(code);
    const data = knowsItsFolder ? this.#filesAt(dirname(file)).filter((one) => !isModule(one)) : [];
    // The product finds its own files only from its place. Its other strings are keys and messages.
    const folders = [...(knowsItsFolder ? [dirname(file)] : []), ...(isProduct(file) ? [] : ["."])];
    const paths = pathsIn(code)
      .flatMap((path) => folders.map((folder) => join(folder, path, ".")))
      .filter((path) => !all.some(({ target }) => target === path));
    const named = paths.flatMap((path) => this.#filesAt(path));
    const lazy = loaded.filter(({ isDynamic }) => isDynamic).map(({ target }) => target);
    const isLost = computesPath.test(code) && named.length === 0 && !code.includes(".cache/");
    const namesQuorate = paths.some((path) => isBuilt(path) && !/^bin\/etcd(.tl)?$/.test(path));
    return {
      imports: loaded.filter(({ isDynamic }) => !isDynamic),
      onDemand: [...new Set([...lazy, ...named, ...data])],
      isComplete: !isLost && (isProduct(file) || !readsWholeTree.test(code)),
      asksForQuorate: !isShipped(file) && (namesQuorate || findsConsoleOrSibling.test(code)),
    };
  }
}
