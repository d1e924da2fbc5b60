// Processes that use all the CPU time that they can get.
import { type ChildProcess, spawn } from "node:child_process";

/**
 * How Linux shares the cores. Within a session, each thread gets an equal share. With autogroups,
 * each session does, as each container would.
 */
export type Sharing = "thread" | "process";

/** The prefix for the command of each process that competes for the cores. */
export const wrapperFor = (sharing: Sharing): string[] => (sharing === "process" ? ["setsid"] : []);

export class Neighbours implements Disposable {
  readonly #children: ChildProcess[];

  constructor(count: number, sharing: Sharing) {
    // A loop also ends if the benchmark is killed.
    const loop = `while kill -0 ${process.pid}; do :; done`;
    const [command, ...args] = [...wrapperFor(sharing), "sh", "-c", loop];
    this.#children = Array.from({ length: count }, () => spawn(command, args, { stdio: "ignore" }));
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) child.kill("SIGKILL");
  }
}
