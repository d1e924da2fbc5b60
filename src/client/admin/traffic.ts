// Reports a member's recent traffic. Go's etcd responds with Code.Unimplemented.
import { callRules, checkOptions, is, rule } from "../options.ts";
import type { Session } from "../session.ts";
import { methods } from "../wire/index.ts";
import type { AtMember } from "./maintenance.ts";

export type TrafficDimension = "client" | "address" | "method" | "prefix";

/**
 * One row of a traffic report. The numbers are totals over the report's window, except for
 * `watchers` and `unreadBytes`, which are current values.
 */
export interface TrafficRow {
  /** The user's name, or the common name of the certificate. */
  readonly user: string;
  /** The client's host. It is set only if `user` is empty. */
  readonly host: string;
  /** The address of the busiest of the row's connections. */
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

/** The usage and limits of a prefix that has a quota. */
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
  /** The rows, busiest first. */
  readonly rows: readonly TrafficRow[];
  /** True if rows were left out because of `limit`. */
  readonly more: boolean;
  /** Set while the member is overloaded, to the busiest method and prefix of its busiest client. */
  readonly culprit: TrafficRow | undefined;
  readonly quotas: readonly PrefixQuota[];
}

/** The options of `report`. */
export interface TrafficOptions extends AtMember {
  /** The dimensions by which rows are grouped. Default: all of them. */
  readonly groupBy?: readonly TrafficDimension[] | undefined;
  /** The maximum number of rows. Default and upper bound: 1000. */
  readonly limit?: number | undefined;
}

const rules = { ...callRules, groupBy: rule("an array", Array.isArray), limit: is.count };

/** Reports which clients are using a member, and how heavily. */
export class Traffic {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  /**
   * Reports one member's traffic in the last five to ten seconds.
   * @throws {EtcdError} If authentication is on and the user is not root. Go's etcd responds with
   * `Code.Unimplemented`.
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
