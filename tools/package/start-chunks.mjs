// The bundler makes a chunk for each set of entry points and lazy imports that share code. A server's start
// would load a hundred of them, and most are tiny. This joins them into a few (docs/adr/0018).
import { join } from "node:path";
import { root } from "../runtime.mjs";

/** What every start of a server loads, in this order. */
const serverModules = [
  "src/cli/etcd/run-etcd.ts",
  "src/server/embed/run/start-server.ts",
  "src/server/debugging/index.ts",
];

/**
 * A plugin for a second run of the bundler; `chunks` are those of the first. It joins those of a start's shared
 * chunks that the same entry points load. So no program and no worker loads more at its own start.
 */
export function joinedStartChunks(chunks) {
  const byFile = new Map(chunks.map((chunk) => [chunk.fileName, chunk]));
  const loadedWith = (first) => {
    const loaded = new Set([first]);
    for (const { imports } of loaded)
      for (const file of imports) if (byFile.has(file)) loaded.add(byFile.get(file));
    return loaded;
  };
  const server = serverModules.map((path) => chunkOf(chunks, join(root, path)));
  const users = [...server, ...chunks.filter(({ isEntry }) => isEntry)].map(loadedWith);
  const shared = new Set(server.flatMap((chunk) => [...loadedWith(chunk)]));
  for (const chunk of server) shared.delete(chunk);

  // Each group keeps the name of its largest chunk.
  const groups = new Map();
  for (const chunk of [...shared].toSorted((a, b) => b.code.length - a.code.length)) {
    const key = users.map((loaded) => loaded.has(chunk)).join();
    if (!groups.has(key)) groups.set(key, { name: chunk.name, ids: new Set() });
    for (const id of chunk.moduleIds) groups.get(key).ids.add(id);
  }
  const codeSplitting = {
    includeDependenciesRecursively: false,
    groups: [...groups.values()].map(({ name, ids }) => ({ name, test: (id) => ids.has(id) })),
  };
  return {
    name: "start-chunks",
    options: (options) => ({ ...options, preserveEntrySignatures: "allow-extension" }),
    outputOptions: (options) => ({ ...options, codeSplitting }),
  };
}

function chunkOf(chunks, id) {
  const found = chunks.find((chunk) => chunk.facadeModuleId === id || chunk.moduleIds.includes(id));
  if (found === undefined) throw new Error(`no chunk holds ${id}`);
  return found;
}
