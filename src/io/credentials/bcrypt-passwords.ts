// Hashes and compares passwords with bcrypt, in worker threads.
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import { errors } from "../../core/errors/index.ts";
import { checkThreadDescriptors } from "../host/node/index.ts";
import { after, type Cancel } from "../timer/index.ts";
import type { PasswordAnswer, PasswordTask } from "./password-task.ts";
import { RecentMatches } from "./recent-matches.ts";

type Done<Result> = (result: Result | Error) => void;

/**
 * The most threads that hash at once. Up to this limit there is one for each core. Each takes about
 * 10 MiB.
 */
const threadsMax = 32;
/** A thread without work for this long exits, unless it is the last and `keepReady` keeps it. */
export const idleMsMax = 60_000;
/** Passwords that may wait for a thread. More are refused, and the client may retry. */
export const waitingPasswordsMax = 64;
/** The valid bcrypt costs. etcd uses the default if another is configured. */
export const bcryptCosts = { min: 4, max: 31, default: 10 } as const;

interface Waiting {
  readonly task: PasswordTask;
  readonly done: (answer: PasswordAnswer | Error) => void;
}

interface Thread {
  readonly worker: Worker;
  current: Waiting | undefined;
  cancelIdle: Cancel;
}

/** Threads start when they are first needed, and do not keep the process alive. */
export class BcryptPasswords {
  /** The most threads that run. */
  readonly threads: number;
  readonly #cost: number;
  readonly #pool: Thread[] = [];
  readonly #matches = new RecentMatches();
  #waiting: Waiting[] = [];
  #nextId = 0;
  #expectsLogins = (): boolean => false;

  constructor(options: { readonly cost: number; readonly threadsMax?: number }) {
    this.#cost = options.cost;
    this.threads = options.threadsMax ?? Math.min(threadsMax, availableParallelism());
  }

  /**
   * Starts a thread now if `expectsLogins` returns true, and keeps one thread for as long as it
   * does. Starting a thread takes more CPU time than checking a password.
   */
  keepReady(expectsLogins: () => boolean): void {
    this.#expectsLogins = expectsLogins;
    if (this.#pool.length === 0 && expectsLogins()) this.#open();
  }

  hash(password: string, done: Done<Uint8Array>): void {
    this.#run({ id: this.#nextId++, kind: "hash", password }, (answer) => {
      done(answer instanceof Error || !("hash" in answer) ? failureOf(answer) : answer.hash);
    });
  }

  verify(password: string, hash: Uint8Array | undefined, done: Done<boolean>): void {
    this.#run({ id: this.#nextId++, kind: "verify", password, hash }, (answer) => {
      done(answer instanceof Error || !("matches" in answer) ? failureOf(answer) : answer.matches);
    });
  }

  /** Ends the threads and fails the waiting tasks. */
  async close(): Promise<void> {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { done } of waiting) done(errors.stopped());
    await Promise.all(this.#pool.map(({ worker }) => worker.terminate()));
  }

  #run(task: PasswordTask, done: Waiting["done"]): void {
    if (this.#waiting.length >= waitingPasswordsMax) return done(errors.requestTooManyRequests());
    this.#waiting.push({ task, done });
    this.#start();
  }

  #start(): void {
    while (this.#waiting.length > 0) {
      const thread = this.#pool.find(({ current }) => current === undefined) ?? this.#open();
      if (thread === undefined) return;
      const next = this.#waiting.shift()!;
      if (this.#answerFromMemory(next)) continue;
      thread.cancelIdle();
      thread.current = next;
      thread.worker.postMessage(next.task);
    }
  }

  /**
   * Completes the task without hashing if its password recently matched the same hash.
   *
   * Call this only when a thread is free for the task. A wrong password then occupies that thread
   * for a whole hash, so a caller cannot guess faster by giving up on attempts that do not succeed
   * at once.
   */
  #answerFromMemory({ task, done }: Waiting): boolean {
    if (task.kind !== "verify" || task.hash === undefined) return false;
    if (!this.#matches.has(task.password, task.hash)) return false;
    // Each result admits the next login, so synchronous results for many clients would block the
    // event loop.
    setImmediate(done, { id: task.id, matches: true });
    return true;
  }

  /** Starts another thread if it can. If there is none at all, the waiting tasks fail. */
  #open(): Thread | undefined {
    if (this.#pool.length >= this.threads) return undefined;
    const shortage = checkThreadDescriptors();
    if (shortage !== undefined) {
      if (this.#pool.length === 0)
        for (const { done } of this.#waiting.splice(0)) setImmediate(done, shortage);
      return undefined;
    }
    const worker = new Worker(new URL("bcrypt-worker.ts", import.meta.url), {
      workerData: this.#cost,
    });
    worker.unref();
    const thread: Thread = { worker, current: undefined, cancelIdle: () => {} };
    this.#pool.push(thread);
    this.#exitWhenIdle(thread);
    worker.on("message", (answer: PasswordAnswer) => {
      this.#exitWhenIdle(thread);
      const task = thread.current?.task;
      const isMatch = "matches" in answer && answer.matches;
      if (isMatch && task?.kind === "verify") this.#matches.add(task.password, task.hash!);
      this.#settle(thread, answer);
    });
    worker.on("error", (error) => this.#lose(thread, asError(error)));
    worker.on("exit", () => this.#lose(thread, errors.stopped()));
    return thread;
  }

  #exitWhenIdle(thread: Thread): void {
    const onIdle = (): void => {
      if (this.#pool.length === 1 && this.#expectsLogins()) return this.#exitWhenIdle(thread);
      this.#lose(thread, errors.stopped());
      void thread.worker.terminate();
    };
    thread.cancelIdle = after(idleMsMax, onIdle, { ref: false });
  }

  #settle(thread: Thread, answer: PasswordAnswer | Error): void {
    const { current } = thread;
    thread.current = undefined;
    current?.done(answer);
    this.#start();
  }

  /** Fails the task of a thread that died. The next task starts a new thread. */
  #lose(thread: Thread, error: Error): void {
    const at = this.#pool.indexOf(thread);
    if (at < 0) return;
    this.#pool.splice(at, 1);
    thread.cancelIdle();
    this.#settle(thread, error);
  }
}

const asError = (error: unknown): Error =>
  error instanceof Error ? error : new Error(String(error));

function failureOf(answer: PasswordAnswer | Error): Error {
  if (answer instanceof Error) return answer;
  return "failure" in answer
    ? answer.failure
    : new Error("bcrypt: the response does not match the request");
}
