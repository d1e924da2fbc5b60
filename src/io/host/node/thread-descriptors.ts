// Node 20 leaks a file descriptor each time a worker thread cannot start for lack of them. Code that starts
// threads on demand must check first, or its attempts make a temporary shortage permanent.
import { closeSync, openSync } from "node:fs";
import { devNull } from "node:os";

/** A thread needs about half as many. The rest is for what other threads open while it starts. */
const descriptorsPerStart = 16;

/** Returns an error if too few file descriptors are free to start a worker thread. */
export function checkThreadDescriptors(): Error | undefined {
  const opened: number[] = [];
  try {
    while (opened.length < descriptorsPerStart) opened.push(openSync(devNull, "r"));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EMFILE" || code === "ENFILE")
      return new Error("cannot start a thread: too many open files");
  } finally {
    for (const descriptor of opened) closeSync(descriptor);
  }
  return undefined;
}
