// io/node-internals: contains every use of Node's private fields and of V8's flags
// (docs/adr/0038-node-internals.md). Each function has a fallback that uses only Node's public
// interfaces, for when the internals are turned off.
export { prepareAlert } from "./bad-certificate.ts";
export { descriptorOf } from "./descriptor.ts";
export { RefusalAlert } from "./refusal-alert.ts";
export { sendProgressOf } from "./send-progress.ts";
export { adoptSocket, beginReading, copiesOnWrite, decryptIntoShared } from "./socket-reader.ts";
export { usesNodeInternals, whyInternalsAreOff } from "./switch.ts";
export { closeOnTlsError } from "./tls.ts";
export {
  canPauseTurbofan,
  compileEagerly,
  pauseTurbofan,
  setHeapGrowth,
  setV8Flags,
  withSmallYoungGeneration,
  withStartFlags,
} from "./v8-flags.ts";
export { writeAtOnce } from "./write-at-once.ts";
