// The program that run starts, as a rollout sees it. Its content is the list of its variables, as JSON.
import type { Health, Program } from "../../rollout/index.ts";
import type { Exit, Foreground } from "./foreground.ts";
import type { HealthCheck } from "./health.ts";

export const environmentWith = (
  base: NodeJS.ProcessEnv,
  content: Uint8Array,
): NodeJS.ProcessEnv => ({
  ...base,
  ...Object.fromEntries(JSON.parse(Buffer.from(content).toString()) as [string, string][]),
});

function healthOfExit(exit: Exit): Health {
  if (exit.kind === "not-started") return { kind: "exited", reason: exit.error.message };
  return {
    kind: "exited",
    reason: `the program has exited with ${exit.kind === "code" ? exit.code : exit.signal}`,
  };
}

interface ChildOptions {
  /** The environment without the settings. */
  readonly base: NodeJS.ProcessEnv;
  /** What the running program was started with. */
  readonly content: Uint8Array;
  /** Without one, a program is healthy while it runs. */
  readonly healthCheck: HealthCheck | undefined;
  readonly onExit: () => void;
}

/** The program ends with this process, so the last good settings need not be saved. */
export function childProgram(child: Foreground, options: ChildOptions): Program {
  const { base, healthCheck, onExit } = options;
  let { content } = options;
  /** Returns a signal for the checks of this start, so that one that hangs does not delay the end of `run`. */
  const followStart = (): AbortSignal => {
    const exit = new AbortController();
    void child.exited.then(() => {
      exit.abort();
      onExit();
    });
    return exit.signal;
  };
  let exited = followStart();
  return {
    inspect: async () => ({ content, isLoaded: child.exit === undefined }),
    async check() {
      if (child.exit !== undefined) return healthOfExit(child.exit);
      child.noteDescendants();
      const health = await healthCheck?.(environmentWith(base, content), exited);
      return child.exit === undefined ? (health ?? { kind: "healthy" }) : healthOfExit(child.exit);
    },
    async deliver(next) {
      if (!child.stopRequest.aborted) await child.end();
      if (child.stopRequest.aborted) return { outcome: "stopped", reason: "run was asked to stop" };
      content = next;
      child.start(environmentWith(base, content));
      exited = followStart();
      return undefined;
    },
    load: async () => undefined,
    save: async () => {},
  };
}
