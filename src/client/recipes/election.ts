import { equalBytes } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { type Bytes, toBytes } from "../keys.ts";
import { op, rangeRequest } from "../operations.ts";
import { type CallOptions, checkArgument, checkOptions, is } from "../options.ts";
import { type Pair, pairOf } from "../pair.ts";
import { Retries } from "../retries.ts";
import { Txn } from "../txn.ts";
import { waitForChange } from "../watch/wait-for-change.ts";
import { CallError, isClosed, methods } from "../wire/index.ts";
import { checkQueueKey } from "./claim-key.ts";
import type { ClaimQueue, LockOptions } from "./claim-queue.ts";
import { Claim } from "./claim.ts";
import type { Contender, QueueDeps } from "./contender.ts";
import { lead } from "./lead.ts";

/** The leadership of an election. No other candidate leads until `lost` aborts. */
export class Leadership extends Claim {
  readonly #deps: QueueDeps;

  constructor(contender: Contender) {
    super(contender);
    this.#deps = contender.deps;
  }

  /**
   * Publishes a new value to observers, without giving up the leadership.
   * @throws {EtcdError} With `Code.FailedPrecondition` if this candidate is no longer the leader.
   */
  async proclaim(value: Bytes, options: CallOptions = {}): Promise<void> {
    const { session, scope } = this.#deps;
    const put = op.put(this.key, value, { lease: this.lease });
    const { succeeded } = await new Txn(session, scope, [this.held], [[put], []]).commit(options);
    if (!succeeded) throw new CallError(Code.FailedPrecondition, "election: not leader");
  }
}

/** The options of `observe`. */
export interface ObserveOptions {
  /** Aborting this signal ends the loop, without an error. */
  readonly signal?: AbortSignal | undefined;
  /** Also yields undefined whenever there is no leader. */
  readonly vacancies?: boolean | undefined;
}

/** The options of `run`. */
export interface RunOptions {
  /** Aborting this signal ends the campaign, or aborts the work and resigns once it has ended. */
  readonly signal?: AbortSignal | undefined;
  /** The TTL of the lease, which is how long nobody leads if this process dies. Default: 30. */
  readonly ttlSeconds?: number | undefined;
}

/** Elects one leader among the candidates, in the order in which they started to campaign. */
export class Election {
  readonly name: string;
  readonly #queue: ClaimQueue;

  constructor(queue: ClaimQueue) {
    this.#queue = queue;
    this.name = queue.deps.name;
  }

  /**
   * Resolves when this candidate becomes the leader. Observers see `value`, which could be its
   * address.
   * @throws {EtcdError} Like `lock`.
   */
  async campaign(value: Bytes, options: LockOptions = {}): Promise<Leadership> {
    return new Leadership(await this.#queue.acquire(value, options));
  }

  /**
   * Campaigns, and runs `work` as the leader. If the leadership is lost, it aborts the work's
   * signal, waits for the work to end, and campaigns again. Otherwise, when the work ends, `run`
   * resigns, and resolves or rejects as the work did. The work may also release the leadership itself.
   * `run` waits through outages, and while the database is full.
   *
   * When `options.signal` aborts or the client is closed, `run` resolves, with the work's result if
   * there is one. An error that the work throws after that causes at most a warning.
   * @throws {EtcdError} If the cluster rejects the first campaign, as for a missing permission.
   * @example await election.run("10.0.0.1:80", (signal) => runJob({ signal }), { ttlSeconds: 10 });
   */
  async run<Result>(
    value: Bytes,
    work: (signal: AbortSignal, leadership: Leadership) => Promise<Result> | Result,
    options: RunOptions = {},
  ): Promise<Result | undefined> {
    const bytes = toBytes(value);
    checkArgument("the work", work, is.function);
    checkOptions("run", options, { signal: is.signal, ttlSeconds: is.finite });
    const { signal, ttlSeconds } = options;
    const campaign = (): Promise<Leadership> => this.campaign(bytes, { signal, ttlSeconds });
    return await lead(this.#queue.deps, { campaign, work, stop: signal });
  }

  /**
   * Returns the leader's pair, or undefined if there is no leader.
   * @throws {EtcdError} If the cluster does not respond in time.
   */
  async leader(options: CallOptions = {}): Promise<Pair | undefined> {
    const { session } = this.#queue.deps;
    return this.#leaderOf(await session.call(methods.range, this.#oldest, options));
  }

  /**
   * Yields the leader's pair, and again whenever the leader or its value changes.
   * @throws {EtcdError} From the loop, if the user may not read the keys when it begins.
   * @example for await (const leader of election.observe({ vacancies: true })) console.log(leader?.text);
   */
  observe(options?: ObserveOptions & { vacancies?: false }): AsyncGenerator<Pair, void, undefined>;
  observe(options: ObserveOptions): AsyncGenerator<Pair | undefined, void, undefined>;
  async *observe(options: ObserveOptions = {}): AsyncGenerator<Pair | undefined, void, undefined> {
    checkOptions("observe", options, { signal: is.signal, vacancies: is.boolean });
    const { session } = this.#queue.deps;
    const { signal, vacancies = false } = options;
    const { key, rangeEnd } = this.#oldest;
    const retries = new Retries(session.wire);
    let reported: Uint8Array | undefined;
    try {
      for (;;) {
        const { kvs, header } = await session.retry(methods.range, this.#oldest, {
          signal,
          retries,
        });
        retries.hasStarted = true;
        const [encoded = new Uint8Array(0)] = kvs;
        const isNew = reported === undefined || !equalBytes(reported, encoded);
        if (isNew && (vacancies || kvs.length > 0)) yield this.#leaderOf({ kvs });
        reported = encoded;
        const revision = header?.revision ?? 0;
        await waitForChange(session.watches, { key, rangeEnd }, { revision, signal, retries });
      }
    } catch (error) {
      if (signal?.aborted !== true && !isClosed(error)) throw error;
    }
  }

  #leaderOf({ kvs }: { readonly kvs: readonly Uint8Array[] }): Pair | undefined {
    const { deps } = this.#queue;
    const pair = pairOf(kvs[0], deps.scope);
    if (pair !== undefined) checkQueueKey(deps, { key: pair.keyBytes, lease: pair.lease });
    return pair;
  }

  get #oldest() {
    const options = { limit: 1, sort: { by: "createRevision" } } as const;
    return rangeRequest(this.#queue.deps.scope, { prefix: `${this.name}/` }, options);
  }
}
