// Decides the order in which logins have their passwords checked. The order matters because one
// check takes about 0.1 s of a core, so a burst of logins can queue for longer than clients wait.
import { errors } from "../../../core/errors/index.ts";
import { Permit, type Step } from "./gate.ts";
import type { Job } from "./task.ts";

/** How long the order is affected by an abandoned login, or by a client's last admission. */
const recentMs = 1000;

export interface LoginQueueDeps {
  readonly nowMs: () => number;
  /** The maximum number of password checks in progress. */
  readonly limit: number;
  readonly requestTimeoutMs: number;
}

interface Login {
  /** Identifies the client: by its user if it has a valid token, and otherwise by its host. */
  readonly client: object;
  readonly sinceMs: number;
  readonly isLoggedIn: boolean;
  readonly task: Pick<Step, "run">;
  outcome: "admitted" | "timed out" | undefined;
}

/**
 * LoginQueue limits the number of concurrent password checks.
 *
 * Normally the oldest login goes first. But while clients are giving up, the oldest is about to
 * give up too, and its check would be wasted, so the newest goes first (adaptive LIFO). In either
 * order, a client that was admitted recently yields to the others.
 *
 * A client that is already logged in has priority over a new one. clientv3 logs in again before it
 * opens a stream, so its leases are not renewed while it waits here. Many processes may share one
 * user, so such a client gets every second admission even if it was admitted recently.
 */
export class LoginQueue {
  readonly #deps: LoginQueueDeps;
  /** In order of arrival. */
  readonly #waiting = new Set<Login>();
  readonly #admittedMs = new WeakMap<object, number>();
  #abandonedMs = -Infinity;
  /** Whether the last admission went to a client that was already logged in. */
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

  /**
   * Waits for a free slot, and returns its permit.
   * @throws timeout, if this login is overtaken by one that arrived at least a request timeout
   * later
   */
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
      // If the login is still queued, its job was closed because the client gave up.
      if (login !== undefined && this.#waiting.delete(login))
        this.#abandonedMs = this.#deps.nowMs();
    }
    if (login?.outcome === "timed out") throw errors.timeout();
  }

  readonly #giveBack = (): void => {
    this.#used--;
    // A check can finish synchronously, and so re-enter this function from the loop below.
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
