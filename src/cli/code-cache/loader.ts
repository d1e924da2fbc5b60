export type Require = (name: string) => unknown;

/** A `require` for the modules of a bundle, named "./FILE.js", and for Node's. `run` runs each once. */
export function loaderOf(run: (name: string, exports: object, require: Require) => void): Require {
  const loaded = new Map<string, object>();
  return function load(name) {
    if (!name.startsWith("./")) return process.getBuiltinModule(name);
    if (!loaded.has(name)) {
      const members = {};
      loaded.set(name, members);
      run(name, members, load);
    }
    return loaded.get(name);
  };
}
