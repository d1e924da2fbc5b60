// Random requests of every kind that goes through the log, without those that are known to be applied
// otherwise by the old members.
import { inspect } from "node:util";
import { compareBytes, isOpenEnd } from "../../src/base/index.ts";
import { methods, type UnaryMethod } from "../../src/client/wire/index.ts";
import { leases, RandomRequests } from "../../src/core/apply/random-requests.fixture.ts";
import { AlarmType, type RequestOp, type TxnRequest } from "../../src/core/proto/index.ts";
import { type MixedCluster, old, password } from "./mixed-cluster.ts";

export const users = ["reader", "writer", "both"];
const roles = ["r1", "r2", "r3"];
export const [activate, deactivate] = [1, 2];

const operationsOf = ({ success, failure }: TxnRequest): RequestOp["request"][] =>
  [...success, ...failure].map(({ request }) => request);
const allOperationsOf = (txn: TxnRequest): RequestOp["request"][] =>
  operationsOf(txn).flatMap((one) =>
    one?.case === "requestTxn" ? allOperationsOf(one.value) : one,
  );

const isPut = (operation: RequestOp["request"]): boolean => operation?.case === "requestPut";
const isEmptyRange = ({ key, rangeEnd }: { key: Uint8Array; rangeEnd: Uint8Array }): boolean =>
  rangeEnd.length > 0 && !isOpenEnd(rangeEnd) && compareBytes(rangeEnd, key) <= 0;
const hasEmptyRange = (txn: TxnRequest): boolean =>
  txn.compare.some(isEmptyRange) ||
  operationsOf(txn).some((one) => {
    if (one === undefined || one.case === "requestPut") return false;
    return one.case === "requestTxn" ? hasEmptyRange(one.value) : isEmptyRange(one.value);
  });

export class MixedRequests extends RandomRequests {
  newestRevision = 1;
  /** How often each method had each outcome. */
  readonly counts = new Map<string, number>();
  /** The last request, for a failure's message. */
  last = (): string => "";
  readonly #mixed: MixedCluster;
  /** The names of the known differences. */
  readonly #known: readonly string[];
  #hasAlarm = false;
  #user = "root";

  constructor(seed: number, mixed: MixedCluster, known: readonly string[]) {
    super(seed);
    this.#mixed = mixed;
    this.#known = known;
  }

  async sendOne(): Promise<void> {
    const isRootOnly =
      !this.#mixed.hasAuth || (this.#hasAlarm && this.#known.includes("permissions-during-alarm"));
    this.#user = isRootOnly ? "root" : this.pick(["root", "root", "", ...users, ...users]);
    const kind = this.random.below(100);
    if (kind < 20) await this.#send(methods.put, this.putRequest());
    else if (kind < 28)
      await this.#send(methods.deleteRange, { ...this.span(), prevKv: this.withPercent(50) });
    else if (kind < 72) await this.#send(methods.txn, this.#txn());
    else if (kind < 78) await this.#send(methods.leaseGrant, { ID: this.pick(leases), TTL: 9000 });
    else if (kind < 81) await this.#send(methods.leaseRevoke, { ID: this.pick(leases) });
    else if (kind < 84) await this.#send(methods.compact, { revision: this.revision() });
    else if (kind < 85 || (this.#hasAlarm && kind < 92)) await this.toggleAlarm();
    else await this.#changeAuth();
    const { header } = await this.#mixed.call([old, "root"], methods.range, {
      key: Uint8Array.of(1),
    });
    this.newestRevision = header!.revision;
  }

  async toggleAlarm(): Promise<void> {
    this.#user = "root";
    const action = this.#hasAlarm ? deactivate : activate;
    await this.#send(methods.alarm, { action, alarm: AlarmType.NOSPACE, memberID: 1n });
    this.#hasAlarm = !this.#hasAlarm;
  }

  async disarm(): Promise<void> {
    if (this.#hasAlarm) await this.toggleAlarm();
  }

  #changeAuth(): Promise<void> {
    if (this.withPercent(80)) this.#user = "root";
    const [role, user] = [this.pick(roles), this.pick([...users, "guest"])];
    const perm = { permType: this.random.below(3), ...this.span() };
    const options = { noPassword: this.withPercent(50) };
    const guest = { name: "guest", password: options.noPassword ? "" : password };
    return this.pick([
      () => this.#send(methods.roleAdd, { name: role }),
      () => this.#send(methods.roleAdd, { name: role }),
      () => this.#send(methods.roleDelete, { role }),
      () => this.#send(methods.roleGrantPermission, { name: role, perm }),
      () => this.#send(methods.roleGrantPermission, { name: role, perm }),
      () => this.#send(methods.roleRevokePermission, { role, ...this.span() }),
      () => this.#send(methods.userGrantRole, { user, role }),
      () => this.#send(methods.userGrantRole, { user, role }),
      () => this.#send(methods.userRevokeRole, { name: user, role }),
      () => this.#send(methods.userAdd, { ...guest, options }),
      () => this.#send(methods.userChangePassword, guest),
      () => this.#send(methods.userDelete, { name: "guest" }),
    ])();
  }

  #txn(): TxnRequest {
    for (;;) {
      const txn = this.txnRequest(2);
      if (!this.#isKnownToDiffer(txn)) return txn;
    }
  }

  #isKnownToDiffer(txn: TxnRequest): boolean {
    const isLimited = this.#user !== "root";
    const all = allOperationsOf(txn);
    // Go's etcd lets a put follow an open-ended delete, and then panics or loses the key (compatibility.md).
    const deletesToEnd = all.some(
      (one) => one?.case === "requestDeleteRange" && one.value.rangeEnd[0] === 0,
    );
    if (deletesToEnd && all.some(isPut)) return true;
    const putsOnlyNested = all.some(isPut) && !operationsOf(txn).some(isPut);
    if (this.#hasAlarm && putsOnlyNested && this.#known.includes("nested-put-without-space"))
      return true;
    const mayBeRefused = all.some(
      (one) => one?.case === "requestRange" && (isLimited || one.value.revision !== 0),
    );
    if (mayBeRefused && this.#known.includes("refused-read-in-txn")) return true;
    if (isLimited && hasEmptyRange(txn) && this.#known.includes("empty-range-in-txn")) return true;
    return operationsOf(txn).some((one) => {
      const isUnchecked =
        one?.case === "requestTxn" ||
        (one?.case === "requestPut" && (one.value.prevKv || one.value.lease !== 0n));
      return isLimited && isUnchecked && this.#known.includes("txn-permissions");
    });
  }

  async #send<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Partial<Request>,
  ): Promise<void> {
    const caller = [this.random.below(3), this.#user] as const;
    const outcome = await this.#mixed.outcome(caller, method, request);
    this.last = () => inspect({ caller, path: method.path, request, outcome }, { depth: 12 });
    const name = `${method.path.split("/").at(-1)}: ${outcome}`;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }
}
