// Runs a program on behalf of this process: it gets our input, output and signals, and we exit as it does.
// Unlike Node's spawn, cross-spawn finds Windows's .cmd files, such as npm.
import spawn from "cross-spawn";
import { type ChildProcess, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { isatty } from "node:tty";
import { escapeForTerminal } from "../../../base/index.ts";
import { ExitError } from "../../../io/command-line/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { type Descendant, Descendants, getsInterrupt, signalAll } from "./descendants.ts";

const descendantsPollMs = 50;
const noteMs = 1000;
/** A killed process keeps its port until it has exited. */
const killedMsMax = 2000;

const stopSignals: readonly NodeJS.Signals[] = ["SIGHUP", "SIGINT", "SIGTERM"];
const otherSignals = ["SIGQUIT", "SIGUSR1", "SIGUSR2", "SIGALRM", "SIGWINCH"] as const;
const jobControlSignals = ["SIGTSTP", "SIGTTIN", "SIGTTOU"] as const;

/** In a terminal, the signals of job control must suspend this process too. Some servers give them other meanings. */
function forwardedSignals(): NodeJS.Signals[] {
  if (process.platform === "win32") return ["SIGINT"];
  return [...stopSignals, ...otherSignals, ...(hasTerminal() ? [] : jobControlSignals)];
}

function hasTerminal(): boolean {
  try {
    closeSync(openSync("/dev/tty", "r"));
    return true;
  } catch {
    return false;
  }
}

const startFailures: Readonly<Record<string, string>> = {
  ENOENT: "command not found",
  EACCES: "permission denied",
  E2BIG: "the total size of the variables is too large for this system. Use quorate render",
};

/** A terminal sends Ctrl-C to its whole foreground process group, which includes the program. */
function isInForegroundOfTerminal(): boolean {
  if (process.platform === "win32") return true;
  // A container runtime sends its stop signal to process 1 alone, even if there is a terminal.
  if (![0, 1, 2].some(isatty) || process.pid === 1) return false;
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

/**
 * Forwards signals from its creation until it is disposed of.
 *
 * A wrapper such as a shell or npm may leave its children behind, which would keep the port and respond to the next
 * health check. So a program ends in two steps: the child is signalled first, and its descendants get SIGTERM when it
 * has exited, or at the timeout. They then have the timeout for themselves.
 */
export class Foreground implements Disposable {
  /** Resolves when the last start has ended. */
  exited: Promise<Exit> = new Promise(() => {});
  /** Undefined while the program runs. */
  exit: Exit | undefined;
  readonly #command: readonly string[];
  readonly #timeoutMs: number;
  readonly #signals = forwardedSignals();
  readonly #stopRequest = new AbortController();
  readonly #forwarded = new Set<NodeJS.Signals>();
  #child: ChildProcess | undefined;
  #descendants = new Descendants();
  #notedAtMs = -Infinity;
  /** Set once the last start is being ended. */
  #ending: Promise<void> | undefined;

  constructor(command: readonly string[], timeoutMs: number) {
    this.#command = command;
    this.#timeoutMs = Math.ceil(timeoutMs);
    for (const signal of this.#signals) process.on(signal, this.#forward);
  }

  /** Aborts when somebody wants the program to end, so that it must not be started again. */
  get stopRequest(): AbortSignal {
    return this.#stopRequest.signal;
  }

  readonly #forward = (signal: NodeJS.Signals): void => {
    this.#forwarded.add(signal);
    if (stopSignals.includes(signal)) this.#findDescendants();
    const isStop = signal === "SIGINT" || signal === "SIGTERM";
    if (isStop) this.#stopRequest.abort();
    // Do not forward a Ctrl-C that the program has already received. Many programs skip their
    // cleanup at a second one, and an interactive one does not end at all.
    if (signal === "SIGINT" && isInForegroundOfTerminal()) return;
    this.#child?.kill(signal);
    if (isStop) this.#ending ??= this.#endDescendants();
  };

  start(environment: NodeJS.ProcessEnv): void {
    const [program = "", ...args] = this.#command;
    this.#descendants = new Descendants();
    this.#ending = undefined;
    const env = { ...environment, ...this.#descendants.mark };
    const run = async (): Promise<Exit> => {
      const child = spawn(program, args, { stdio: "inherit", env });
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

  /** Call it now and then while the program runs, so that a descendant is still known after its parent has exited. */
  noteDescendants(): void {
    if (performance.now() - this.#notedAtMs >= noteMs) this.#findDescendants();
  }

  /** Ends the program for a restart, with SIGKILL for what is left at last. A stop that arrives meanwhile never kills. */
  async end(): Promise<void> {
    this.#findDescendants();
    this.#child?.kill("SIGTERM");
    await (this.#ending ??= this.#endDescendants());
    if (!this.stopRequest.aborted) {
      signalAll(this.#findDescendants(), "SIGKILL");
      this.#child?.kill("SIGKILL");
      await this.#waitFor(() => this.#findDescendants().length === 0, killedMsMax);
    }
    await this.exited;
  }

  /** Call it when the child has exited. After a stop, it waits for the descendants, and returns whether none is left. */
  async stopped(): Promise<boolean> {
    if (!this.stopRequest.aborted) return true;
    if (this.#ending === undefined && this.#forwarded.has("SIGINT")) {
      // Those that have received the Ctrl-C get their time before a second signal.
      const others = this.#findDescendants().filter((each) => !getsInterrupt(each));
      signalAll(others, "SIGTERM");
      await this.#waitFor(() => this.#findDescendants().length === 0);
    }
    await (this.#ending ??= this.#endDescendants());
    return this.#findDescendants().length === 0;
  }

  #findDescendants(): Descendant[] {
    this.#notedAtMs = performance.now();
    return this.#descendants.find(this.exit === undefined ? this.#child?.pid : undefined);
  }

  async #endDescendants(): Promise<void> {
    const timeout = AbortSignal.timeout(this.#timeoutMs);
    await Promise.race([this.exited, once(timeout, "abort")]);
    const descendants = this.#findDescendants();
    if (descendants.length === 0) return;
    signalAll(descendants, "SIGTERM");
    await this.#waitFor(() => this.exit !== undefined && this.#findDescendants().length === 0);
  }

  async #waitFor(isDone: () => boolean, limitMs = this.#timeoutMs): Promise<void> {
    const untilMs = performance.now() + limitMs;
    while (!isDone() && performance.now() < untilMs) await pause(descendantsPollMs);
  }

  [Symbol.dispose](): void {
    for (const signal of this.#signals) process.off(signal, this.#forward);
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
