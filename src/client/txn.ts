// Transactions: if all conditions hold, do this, or else that, in one step for everybody.
import type { TxnRequest, TxnResponse } from "../core/proto/codecs/index.ts";
import { type Condition, encodeCondition } from "./conditions.ts";
import type { Scope } from "./keys.ts";
import type { Operation, OperationResults } from "./operations.ts";
import type { CallOptions, Session } from "./session.ts";
import { methods } from "./wire/index.ts";

type Operations = readonly Operation<unknown>[];

/** `succeeded` tells which branch was carried out, and so what `results` holds. */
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

export class Txn<Then extends Operations = [], Else extends Operations = []> {
  readonly #session: Session;
  readonly #scope: Scope;
  readonly #conditions: readonly Condition[];
  readonly #then: Then;
  readonly #else: Else;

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

  /** More conditions: all must hold. */
  if(...conditions: readonly Condition[]): Txn<Then, Else> {
    const all = [...this.#conditions, ...conditions];
    return new Txn(this.#session, this.#scope, all, [this.#then, this.#else]);
  }

  /** Done when all conditions hold, in this order. */
  // A promise is asked with functions, this with operations; the compiler refuses to await it.
  // oxlint-disable-next-line unicorn/no-thenable
  then<const More extends Operations>(...operations: More): Txn<More, Else> {
    if (typeof operations[0] === "function") {
      throw new TypeError("a transaction is not a promise: await its commit()");
    }
    return new Txn(this.#session, this.#scope, this.#conditions, [operations, this.#else]);
  }

  /** Done when one condition does not hold. */
  else<const More extends Operations>(...operations: More): Txn<Then, More> {
    return new Txn(this.#session, this.#scope, this.#conditions, [this.#then, operations]);
  }

  async commit(options: CallOptions = {}): Promise<TxnResult<Then, Else>> {
    const response = await this.#session.call(methods.txn, this.#request(), options);
    return this.#result(response);
  }

  #request(): TxnRequest {
    const scope = this.#scope;
    return {
      compare: this.#conditions.map((condition) => encodeCondition(condition, scope)),
      success: this.#then.map((operation) => operation.request(scope)),
      failure: this.#else.map((operation) => operation.request(scope)),
    };
  }

  #result({ header, succeeded, responses }: TxnResponse): TxnResult<Then, Else> {
    const operations = succeeded ? this.#then : this.#else;
    const results = operations.map((operation, at) =>
      operation.result(responses[at] ?? { response: undefined }, this.#scope),
    );
    const revision = header?.revision ?? 0;
    // Each operation has read its own answer; the compiler cannot follow it through the array.
    return { succeeded, revision, results } as unknown as TxnResult<Then, Else>;
  }
}
