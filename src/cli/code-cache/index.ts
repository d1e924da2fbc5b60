// cli/code-cache: starts the bundled programs from stored bytecode (docs/adr/0029).
export { CachedModules } from "./cached-modules.ts";
export { compileCached } from "./code-cache.ts";
export { loaderOf, type Require } from "./code-cache.ts";
