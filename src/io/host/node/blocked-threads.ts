// `process.exit` waits for every worker thread, and cannot stop one that is inside a system call. A thread that
// reads a backup folder on a dead NFS server would thus keep a crashed or stopped member alive for good.
import { drainLogPipes } from "./log-pipe.ts";

const threads = new Set<() => boolean>();

/** Registers a thread that may block, until the returned function is called. */
export function mayBlockExit(isBusy: () => boolean): () => void {
  threads.add(isBusy);
  return () => void threads.delete(isBusy);
}

/**
 * Lets the process exit while such a thread is busy. It replaces itself by a Node that only exits with the same
 * status, because the kernel ends all threads for that. Where Node cannot do so, the process kills itself.
 */
export function exitDespiteBlockedThreads(): void {
  process.on("exit", (code) => {
    if (![...threads].some((isBusy) => isBusy())) return;
    drainLogPipes();
    const { execPath, env, platform } = process;
    const { execve } = process as { execve?: (file: string, args: string[], env: object) => void };
    const args = [execPath, "--eval", `process.exit(${code})`];
    if (platform !== "win32") execve?.(execPath, args, { ...env, NODE_OPTIONS: "" });
    process.kill(process.pid, "SIGKILL");
    // The kernel ignores that signal for a container's first process.
    process.abort();
  });
}
