// The order in which logins get their password checked. A check takes about 0.1 s of a core.
import { errors } from "../../core/errors/index.ts";
import { Permit, type Step } from "./gate.ts";
import type { Job } from "./task.ts";

/** How long one client's giving up, or its last admission, affects the order. */
const recentMs = 1000;

export interface LoginQueueDeps {
  readonly nowMs: () => number;
  /** The checks that may be under way. */
  readonly limit: number;
  readonly requestTimeoutMs: number;
}

interface Login {
  /** The user of a valid token, or else the host. */
  readonly client: object;
  readonly sinceMs: number;
  readonly isLoggedIn: boolean;
  readonly task: Pick<Step, "run">;
  outcome: "admitted" | "timed out" | undefined;
}

/**
 * The oldest login goes first. But while clients give up waiting, the oldest is about to give up too, and its check
 * would be wasted. The newest then goes first (adaptive LIFO). A client that was just admitted yields to others.
 *
 * A client that is logged in already goes before a new one. clientv3 logs in again before it opens a stream, so its
 * lease is not renewed while it waits here. A whole fleet may share that user, so it still gets every second admission.
 */
export class LoginQueue {
  readonly #deps: LoginQueueDeps;
  /** In order of arrival. */
  readonly #waiting = new Set<Login>();
  readonly #admittedMs = new WeakMap<object, number>();
  #abandonedMs = -Infinity;
  #wasLoggedIn = false;
  #used = 0;
  #isAdmitting = false;

  constructor(deps: LoginQueueDeps) {
    this.#deps = deps;
  }

  get used(): number {
    return this.#used;
  }
  get waiting(): number {
    return this.#waiting.size;
  }

  /** @throws timeout, once a login that came a request timeout later has overtaken this one */
  *acquire({ usage }: Step["call"], { isLoggedIn = false } = {}): Job<Permit> {
    if (this.#used >= this.#deps.limit) yield* this.#wait(usage?.client ?? this, isLoggedIn);
    this.#used++;
    return new Permit(1, this.#giveBack);
  }

  *#wait(client: object, isLoggedIn: boolean): Job {
    const sinceMs = this.#deps.nowMs();
    let login: Login | undefined;
    try {
      yield (task) => {
        login = { client, sinceMs, isLoggedIn, task, outcome: undefined };
        this.#waiting.add(login);
      };
    } finally {
      // The job is closed when its client leaves.
      if (login !== undefined && this.#waiting.delete(login))
        this.#abandonedMs = this.#deps.nowMs();
    }
    if (login?.outcome === "timed out") throw errors.timeout();
  }

  readonly #giveBack = (): void => {
    this.#used--;
    // A check may end before it returns.
    if (this.#isAdmitting) return;
    this.#isAdmitting = true;
    while (this.#waiting.size > 0 && this.#used < this.#deps.limit) this.#admitNext();
    this.#isAdmitting = false;
  };

  #admitNext(): void {
    const nowMs = this.#deps.nowMs();
    const order = [...this.#waiting];
    const loggedIn = order.filter(({ isLoggedIn }) => isLoggedIn);
    if (nowMs - this.#abandonedMs < recentMs) order.reverse();
    const isDue = ({ client }: Login): boolean =>
      nowMs - (this.#admittedMs.get(client) ?? -Infinity) >= recentMs;
    const next =
      loggedIn.find(isDue) ??
      (this.#wasLoggedIn ? undefined : loggedIn[0]) ??
      order.find(isDue) ??
      order[0]!;
    this.#wasLoggedIn = next.isLoggedIn;
    this.#admittedMs.set(next.client, nowMs);
    this.#finish(next, "admitted");
    for (const login of this.#waiting) {
      if (next.sinceMs - login.sinceMs < this.#deps.requestTimeoutMs) break;
      this.#finish(login, "timed out");
    }
  }

  #finish(login: Login, outcome: Login["outcome"]): void {
    this.#waiting.delete(login);
    login.outcome = outcome;
    login.task.run();
  }
}
