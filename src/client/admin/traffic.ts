// What clients have asked of a member lately. Go's etcd answers with Code.Unimplemented.
import { callRules, checkOptions, is, rule } from "../options.ts";
import type { Session } from "../session.ts";
import { methods } from "../wire/index.ts";
import type { AtMember } from "./maintenance.ts";

export type TrafficDimension = "client" | "address" | "method" | "prefix";

/** Sums over the report's window, except for `watchers` and `unreadBytes`, which are current. */
export interface TrafficRow {
  /** The user's name, or the common name of the certificate. */
  readonly user: string;
  /** The client's host. It is set only if `user` is empty. */
  readonly host: string;
  /** The heaviest of its connections. */
  readonly address: string;
  readonly connections: number;
  readonly method: string;
  /** The first two segments of the keys, or `*` for all prefixes that have no row of their own. */
  readonly prefix: Uint8Array;
  readonly calls: number;
  readonly refusedCalls: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  /** An estimate of the main thread's processor time. */
  readonly cpuUs: number;
  readonly waitUs: number;
  readonly watchers: number;
  readonly unreadBytes: number;
}

/** A prefix with a limit. */
export interface PrefixQuota {
  readonly prefix: Uint8Array;
  readonly keys: number;
  readonly bytes: number;
  readonly keysMax: number | undefined;
  readonly bytesMax: number | undefined;
  /** False while the member is still counting. `keys` and `bytes` are then too low. */
  readonly isCounted: boolean;
}

/** The recent traffic of one member. */
export interface TrafficReport {
  readonly windowMs: number;
  /** Heaviest first. */
  readonly rows: readonly TrafficRow[];
  /** True if rows were left out because of `limit`. */
  readonly more: boolean;
  /** Set while the member is overloaded: the heaviest method and prefix of its heaviest client. */
  readonly culprit: TrafficRow | undefined;
  readonly quotas: readonly PrefixQuota[];
}

/** The options of `report`. */
export interface TrafficOptions extends AtMember {
  /** What distinguishes rows. Default: all dimensions. */
  readonly groupBy?: readonly TrafficDimension[] | undefined;
  /** The maximum number of rows. Default and upper bound: 1000. */
  readonly limit?: number | undefined;
}

const rules = { ...callRules, groupBy: rule("an array", Array.isArray), limit: is.count };

/** Who calls a member. */
export class Traffic {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  /**
   * Reports the last five to ten seconds of one member.
   * @throws {EtcdError} For any user but root while auth is on. Go's etcd answers with `Code.Unimplemented`.
   * @example
   * const { rows } = await etcd.traffic.report({ groupBy: ["client"], limit: 5 });
   */
  async report(options: TrafficOptions = {}): Promise<TrafficReport> {
    checkOptions("report", options, rules);
    const { groupBy = [], limit = 0, ...at } = options;
    const answer = await this.#session.call(methods.traffic, { groupBy: [...groupBy], limit }, at);
    const { windowMs, rows, more, culprit } = answer;
    const quotas = answer.quotas.map(({ counted, keysMax, bytesMax, ...usage }) => ({
      ...usage,
      keysMax: keysMax < 0 ? undefined : keysMax,
      bytesMax: bytesMax < 0 ? undefined : bytesMax,
      isCounted: counted,
    }));
    return { windowMs, rows, more, culprit, quotas };
  }
}
