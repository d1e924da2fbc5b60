// etcd's transactions: atomically run one list of operations if all conditions are true, and
// otherwise another.
import { Code } from "../core/errors/index.ts";
import {
  makeRangeRequest,
  type RequestOp,
  type TxnRequest,
  type TxnResponse,
} from "../core/proto/codecs/index.ts";
import { type Condition, encodeCondition } from "./conditions.ts";
import { isOutcomeUnknown } from "./error.ts";
import type { Scope } from "./keys.ts";
import type { Operation, OperationResults } from "./operations.ts";
import {
  type CallOptions,
  callRules,
  checkArgument,
  checkOptions,
  is,
  isObject,
  rule,
} from "./options.ts";
import type { Session } from "./session.ts";
import { CallError, methods, type WireCallOptions } from "./wire/index.ts";

const aCondition = rule("created with `when`", (value) => isObject(value) && "compares" in value);
const anOperation = rule("created with `op`", (value) => isObject(value) && "request" in value);

/** A transaction without writes is retried like any read. */
const readOnlyTxn = { ...methods.txn, isRepeatable: true };

/**
 * Tells the server which method a guarded write stands for, so that a test server's `fail` can
 * match it.
 */
const guardedMetadata = {
  put: { "quorate-guarded": "Put" },
  delete: { "quorate-guarded": "DeleteRange" },
} as const;

const hasWrite = (branch: readonly RequestOp[]): boolean =>
  branch.some(({ request }) => request?.case !== "requestRange");

type Operations = readonly Operation<unknown>[];

/**
 * The result of a transaction. `succeeded` tells which branch ran, and so which types `results`
 * contains.
 */
export type TxnResult<Then extends Operations, Else extends Operations> =
  | {
      readonly succeeded: true;
      readonly revision: number;
      readonly results: OperationResults<Then>;
    }
  | {
      readonly succeeded: false;
      readonly revision: number;
      readonly results: OperationResults<Else>;
    };

/**
 * One step of a transaction that is being built. `if`, `then` and `else` return the next step, and
 * using this one afterwards throws a `TypeError`. The last step can be committed any number of times.
 */
export class Txn<Then extends Operations = [], Else extends Operations = []> {
  readonly #session: Session;
  readonly #scope: Scope;
  readonly #conditions: readonly Condition[];
  readonly #then: Then;
  readonly #else: Else;
  #isContinued = false;

  constructor(
    session: Session,
    scope: Scope,
    conditions: readonly Condition[],
    [then, otherwise]: readonly [Then, Else],
  ) {
    this.#session = session;
    this.#scope = scope;
    this.#conditions = conditions;
    this.#then = then;
    this.#else = otherwise;
  }

  /**
   * Adds conditions, all of which must be true.
   * @throws {TypeError} If an argument is not a condition.
   */
  if(...conditions: readonly Condition[]): Txn<Then, Else> {
    for (const condition of conditions) checkArgument("a condition", condition, aCondition);
    return this.#continue([...this.#conditions, ...conditions], [this.#then, this.#else]);
  }

  /**
   * Adds operations that run, in order, if all conditions are true.
   * @throws {TypeError} If an argument is not an operation, or the transaction is awaited without
   * `commit()`.
   */
  // `await` would pass functions here, and the compiler refuses those.
  // oxlint-disable-next-line unicorn/no-thenable
  then<const More extends Operations>(...operations: More): Txn<[...Then, ...More], Else> {
    if (typeof operations[0] === "function") {
      throw new TypeError("a transaction is not a promise: await its commit()");
    }
    return this.#continue(this.#conditions, [joined(this.#then, operations), this.#else]);
  }

  /**
   * Adds operations that run if any condition is false.
   * @throws {TypeError} If an argument is not an operation.
   */
  else<const More extends Operations>(...operations: More): Txn<Then, [...Else, ...More]> {
    return this.#continue(this.#conditions, [this.#then, joined(this.#else, operations)]);
  }

  /**
   * Sends the transaction. A response larger than `receiveBytesMax` is refused before it is read.
   * @throws {EtcdError} If the cluster rejects it, or with `isOutcomeUnknown` if it may have been
   * applied.
   */
  async commit(
    options: CallOptions & { readonly receiveBytesMax?: number | undefined } = {},
  ): Promise<TxnResult<Then, Else>> {
    checkOptions("commit", options, { ...callRules, receiveBytesMax: is.count });
    this.#checkIsLast();
    return await this.#send(options, { receiveBytesMax: options.receiveBytesMax });
  }

  /** Commits the transaction of a guarded put or delete, whose options were checked. */
  static commitGuarded<Then extends Operations, Else extends Operations>(
    txn: Txn<Then, Else>,
    method: keyof typeof guardedMetadata,
    options: CallOptions,
  ): Promise<TxnResult<Then, Else>> {
    return txn.#send(options, { metadata: guardedMetadata[method] });
  }

  #continue<NextThen extends Operations, NextElse extends Operations>(
    conditions: readonly Condition[],
    branches: readonly [NextThen, NextElse],
  ): Txn<NextThen, NextElse> {
    this.#checkIsLast();
    this.#isContinued = true;
    return new Txn(this.#session, this.#scope, conditions, branches);
  }

  /** An earlier step lacks the conditions or operations that were added after it. */
  #checkIsLast(): void {
    if (!this.#isContinued) return;
    throw new TypeError(
      "this transaction was already continued: use the result of if, then or else, " +
        "as in etcd.txn().if(…).then(…).commit()",
    );
  }

  async #send(
    options: CallOptions,
    own: Pick<WireCallOptions, "metadata" | "receiveBytesMax">,
  ): Promise<TxnResult<Then, Else>> {
    const request = this.#request();
    const { compare, success, failure } = request;
    const method = hasWrite(success) || hasWrite(failure) ? methods.txn : readOnlyTxn;
    let mayHaveRun = false;
    const onUnknownOutcome = (): void => void (mayHaveRun = true);
    const response = await this.#session
      .send(method, request, options, { ...own, onUnknownOutcome })
      .catch((error: unknown) => {
        // Mark the error as not retryable. A caller that retried would read its own write, and apply its
        // change twice.
        throw isOutcomeUnknown(error) && compare.length > 0
          ? error.with({ isRetryable: false })
          : error;
      });
    // The earlier attempt may have taken the other branch, and so changed what this one found.
    if (mayHaveRun && compare.length > 0 && hasWrite(response.succeeded ? failure : success)) {
      const message =
        "the outcome is unknown: an earlier attempt of this write may have been applied";
      throw new CallError(Code.Unknown, message, { path: method.path, isOutcomeUnknown: true });
    }
    return this.#result(response);
  }

  #request(): TxnRequest {
    const scope = this.#scope;
    const compare = this.#conditions.map((condition) => encodeCondition(condition, scope));
    const success = this.#then.map((operation) => operation.request(scope));
    const failure = this.#else.map((operation) => operation.request(scope));
    if (compare[0] !== undefined && success.length + failure.length === 0) {
      // Add a linearizable read. Without one, a member would evaluate the conditions against its
      // local state, which may be stale.
      const value = makeRangeRequest({ key: compare[0].key, countOnly: true });
      failure.push({ request: { case: "requestRange", value } });
    }
    return { compare, success, failure };
  }

  #result({ header, succeeded, responses }: TxnResponse): TxnResult<Then, Else> {
    const operations = succeeded ? this.#then : this.#else;
    const results = operations.map((operation, at) =>
      operation.result(responses[at] ?? { response: undefined }, this.#scope),
    );
    const revision = header?.revision ?? 0;
    // Each operation has decoded its own response, but the compiler cannot track that through the
    // array.
    return { succeeded, revision, results } as unknown as TxnResult<Then, Else>;
  }
}

function joined<First extends Operations, More extends Operations>(
  first: First,
  more: More,
): [...First, ...More] {
  for (const operation of more) checkArgument("an operation", operation, anOperation);
  return [...first, ...more];
}
