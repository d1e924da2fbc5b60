// Loads the scripts of dist/ as `require` would, each with a bytecode cache of its own.
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { compileCached, loaderOf, type Require } from "./code-cache.ts";

type Define = (exports: object, require: Require, ...paths: string[]) => void;

/** The wrapper adds no line, because the log finds its callers by line numbers. */
const opening = Buffer.from("(function (exports, require, __filename, __dirname) {");
const closing = Buffer.from("\n})");

export class CachedModules {
  readonly #folder: string;
  readonly #cacheFolder: string;
  readonly #saves: (() => void)[] = [];

  constructor(folder: string, cacheFolder: string) {
    this.#folder = folder;
    this.#cacheFolder = cacheFolder;
  }

  readonly load: Require = loaderOf((name, members, load) => {
    const file = join(this.#folder, name);
    this.#compile(file)(members, load, file, this.#folder);
  });

  /** Stores the bytecode of one more script. Returns false when none was left. */
  saveNext(): boolean {
    const save = this.#saves.pop();
    save?.();
    return save !== undefined;
  }

  #compile(file: string): Define {
    const source = Buffer.concat([opening, readFileSync(file), closing]);
    const name = `${basename(file, ".js")}-${process.version}-${process.arch}`;
    const { script, save } = compileCached(source, file, join(this.#cacheFolder, name));
    this.#saves.push(save);
    return script.runInThisContext() as Define;
  }
}
