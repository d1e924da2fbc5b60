// io/host/node: implements the interfaces of io/host on Node. It is imported only by the code that
// assembles a program, and by tests and tools.
export { exitByReplacing, exitDespiteBlockedThreads, mayBlockExit } from "./blocked-threads.ts";
export { failureText } from "./error-stack.ts";
export { duplicateDescriptor, trimMalloc } from "./addon.ts";
export { localTime } from "./local-time.ts";
export { logCaller } from "./log-caller.ts";
export { nodeLog } from "./node-log.ts";
export { nodeClock } from "./node-clock.ts";
export { FileThread } from "./file-thread.ts";
export { SettingsReader } from "./settings-reader.ts";
export { IoThreads } from "./io-threads.ts";
export { nodeDisk, nodeDiskOn } from "./node-disk.ts";
export { nodeHost, nodeRandom } from "./node-host.ts";
export {
  nodeProcessStats,
  openFilesMax,
  residentBytes,
  threadCpuMs,
  threadWaitMs,
} from "./node-process-stats.ts";
export { notifyReady } from "./notify-ready.ts";
export { drainLogPipes, logPipe } from "./log-pipe.ts";
export type { RotationOptions } from "./rotating-file.ts";
export { setProcessTitle } from "./process-title.ts";
export { memoryLimitBytes } from "./memory-limit.ts";
export { logCrashes, printCrashes } from "./log-crashes.ts";
export { checkThreadDescriptors } from "./thread-descriptors.ts";
