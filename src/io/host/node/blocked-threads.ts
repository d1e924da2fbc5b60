// `process.exit` waits for every worker thread, and cannot stop one that is inside a system call. A
// thread that reads a backup folder on a dead NFS server would thus keep a crashed or stopped
// member alive forever.
import { drainLogPipes } from "./log-pipe.ts";

const threads = new Set<() => boolean>();

/** Registers a thread that may block, until the returned function is called. */
export function mayBlockExit(isBusy: () => boolean): () => void {
  threads.add(isBusy);
  return () => void threads.delete(isBusy);
}

/** Lets the process exit while such a thread is busy. Where Node cannot replace the process, it kills itself. */
export function exitDespiteBlockedThreads(): void {
  process.on("exit", (code) => {
    if (![...threads].some((isBusy) => isBusy())) return;
    exitByReplacing(code);
    process.kill(process.pid, "SIGKILL");
    // The kernel ignores that signal for a container's first process.
    process.abort();
  });
}

/**
 * Replaces the process by a Node that only exits with `code`, because the kernel stops all threads for that.
 * Returns if Node cannot do so.
 */
export function exitByReplacing(code: number): void {
  drainLogPipes();
  const { execPath, env, platform } = process;
  const { execve } = process as { execve?: (file: string, args: string[], env: object) => void };
  if (platform === "win32" || execve === undefined) return;
  try {
    execve(execPath, [execPath, "--eval", `process.exit(${code})`], { ...env, NODE_OPTIONS: "" });
  } catch {
    // The kernel cannot start a Node that runs in an emulator, or that an upgrade has removed.
  }
}
