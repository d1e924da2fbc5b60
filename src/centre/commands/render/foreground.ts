// Runs a program on behalf of this process: it gets our input, output and signals, and we exit as it does.
// Unlike Node's spawn, cross-spawn finds Windows's .cmd files, such as npm.
import spawn from "cross-spawn";
import { type ChildProcess, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { constants } from "node:os";
import { isatty } from "node:tty";
import { escapeForTerminal } from "../../../base/index.ts";
import { ExitError } from "../../../io/command-line/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { descendantsOf, signalAll } from "./descendants.ts";

const descendantsPollMs = 20;

const stopSignals: readonly NodeJS.Signals[] = ["SIGHUP", "SIGINT", "SIGTERM"];
const forwardedSignals: readonly NodeJS.Signals[] =
  process.platform === "win32"
    ? ["SIGINT"]
    : [...stopSignals, "SIGQUIT", "SIGUSR1", "SIGUSR2", "SIGALRM", "SIGWINCH"];

const startFailures: Readonly<Record<string, string>> = {
  ENOENT: "command not found",
  EACCES: "permission denied",
  E2BIG: "the total size of the variables is too large for this system. Use quorate render",
};

/** A terminal sends Ctrl-C to its whole foreground process group, which includes the program. */
function isInForegroundOfTerminal(): boolean {
  if (process.platform === "win32") return true;
  // A container runtime sends its stop signal to process 1 alone, even if there is a terminal.
  if (!isatty(0) || process.pid === 1) return false;
  try {
    const stat = readFileSync("/proc/self/stat", "utf8");
    const [, , group, , , foregroundGroup] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return group === foregroundGroup;
  } catch {
    const ps = spawnSync("ps", ["-o", "stat=", "-p", String(process.pid)], { encoding: "utf8" });
    return ps.status === 0 && ps.stdout.includes("+");
  }
}

/** How one start of the program has ended. */
export type Exit =
  | { readonly kind: "code"; readonly code: number }
  | { readonly kind: "signal"; readonly signal: NodeJS.Signals }
  | { readonly kind: "not-started"; readonly error: ExitError };

function startFailureOf(program: string, { code = "", message }: NodeJS.ErrnoException): Exit {
  const text = escapeForTerminal(`${program}: ${startFailures[code] ?? message}`);
  // These are the exit codes of a shell.
  return { kind: "not-started", error: new ExitError(code === "ENOENT" ? 127 : 126, text) };
}

/** Forwards signals from its creation until it is disposed of. */
export class Foreground implements Disposable {
  /** Resolves when the last start has ended. */
  exited: Promise<Exit> = new Promise(() => {});
  /** Undefined while the program runs. */
  exit: Exit | undefined;
  readonly #command: readonly string[];
  readonly #stopRequest = new AbortController();
  readonly #forwarded = new Set<NodeJS.Signals>();
  #child: ChildProcess | undefined;

  constructor(command: readonly string[]) {
    this.#command = command;
    for (const signal of forwardedSignals) process.on(signal, this.#forward);
  }

  /** Aborts when somebody wants the program to end, so that it must not be started again. */
  get stopRequest(): AbortSignal {
    return this.#stopRequest.signal;
  }

  readonly #forward = (signal: NodeJS.Signals): void => {
    this.#forwarded.add(signal);
    if (signal === "SIGINT" || signal === "SIGTERM") this.#stopRequest.abort();
    // Do not forward a Ctrl-C that the program has already received. Many programs skip their
    // cleanup at a second one.
    if (signal !== "SIGINT" || !isInForegroundOfTerminal()) this.#child?.kill(signal);
  };

  start(environment: NodeJS.ProcessEnv): void {
    const [program = "", ...args] = this.#command;
    const run = async (): Promise<Exit> => {
      const child = spawn(program, args, { stdio: "inherit", env: environment });
      this.#child = child;
      await once(child, "exit");
      const { exitCode, signalCode: signal } = child;
      if (signal !== null && this.#forwarded.has(signal)) this.#stopRequest.abort();
      return signal === null ? { kind: "code", code: exitCode ?? 1 } : { kind: "signal", signal };
    };
    this.exit = undefined;
    this.exited = run()
      .catch((error: NodeJS.ErrnoException) => startFailureOf(program, error))
      .then((exit) => (this.exit = exit));
  }

  /**
   * Stops the program with SIGTERM, and with SIGKILL after the timeout. A wrapper such as a shell may leave its
   * children behind, which would keep the port and answer the next health check, so they are stopped too.
   */
  async stop(timeoutMs: number): Promise<void> {
    const child = this.#child;
    if (this.exit !== undefined || child?.pid === undefined) return;
    const descendants = descendantsOf(child.pid);
    const timeout = AbortSignal.timeout(Math.ceil(timeoutMs));
    child.kill("SIGTERM");
    await Promise.race([this.exited, once(timeout, "abort")]);
    signalAll(descendants, "SIGTERM");
    while (!timeout.aborted && signalAll(descendants, 0)) await pause(descendantsPollMs);
    child.kill("SIGKILL");
    signalAll(descendants, "SIGKILL");
    await this.exited;
  }

  [Symbol.dispose](): void {
    for (const signal of forwardedSignals) process.off(signal, this.#forward);
  }
}

/** Returns the program's exit code, or 128 plus the number of the signal that killed it. */
export function exitLike(exit: Exit): number {
  if (exit.kind === "not-started") throw exit.error;
  if (exit.kind === "code") return exit.code;
  // systemd counts death by one of these signals as a clean stop, but the exit code 143 as a failure.
  if (stopSignals.includes(exit.signal)) process.kill(process.pid, exit.signal);
  return 128 + constants.signals[exit.signal];
}
