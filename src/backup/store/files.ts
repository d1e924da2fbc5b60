// The Files port: whole files, handled off the calling thread. It is for file systems that may be slow or
// hang, such as a network mount. Every refusal is a `DiskError`.

export interface FileEntry {
  readonly name: string;
  readonly size: number;
  readonly isDirectory: boolean;
}

export interface Files {
  read(path: string): Promise<Uint8Array>;
  /** Creates or replaces the file, for its owner alone, and syncs its content. */
  write(path: string, pieces: readonly Uint8Array[]): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  unlink(path: string): Promise<void>;
  list(directory: string): Promise<FileEntry[]>;
  /** Creates the directory and those above it. */
  mkdir(path: string): Promise<void>;
  /** Returns whether the directory was removed. */
  removeIfEmpty(directory: string): Promise<boolean>;
  syncDirectory(path: string): Promise<void>;
}
