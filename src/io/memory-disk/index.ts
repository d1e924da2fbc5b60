// io/memory-disk: the Disk interface in memory. The test server runs on it, and the simulator adds power
// losses to it.
export type { DiskFault, DiskOperation } from "./faults.ts";
export { MemoryDisk, type MemoryDiskOptions } from "./memory-disk.ts";
export {
  applyChange,
  applyNameChange,
  DirectoryNode,
  type DiskNode,
  type FileChange,
  FileNode,
  sectorBytes,
} from "./nodes.ts";
export { SparseBytes } from "./sparse-bytes.ts";
