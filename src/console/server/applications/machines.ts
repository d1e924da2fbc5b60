// Whether the machines of each environment have its current settings.
import { hasPrefix } from "../../../base/index.ts";
import { isPermissionDenied } from "../../../client/index.ts";
import {
  type Definition,
  type Environment,
  prefixesOf,
} from "../../../configuration/applications/index.ts";
import {
  deliveryOf,
  readReports,
  type RendererDelivery,
  ReportSet,
} from "../../../configuration/delivery/index.ts";
import { covers, rangeOf } from "../../../configuration/history/index.ts";
import {
  hashOfKey,
  hasTakenCanary,
  isFailing,
  layerKeysMax,
  type Report,
  reportsPrefix,
} from "../../../settings/index.ts";
import { escapeText } from "../../../values/index.ts";
import type { Context } from "../context.ts";
import { grantedRanges } from "../permissions.ts";
import { knownApplications } from "./known.ts";

const listedMachinesMax = 100;

/** Ordered from the most urgent to the least. */
const states = ["gone", "failing", "waiting", "unknown", "canary", "current"] as const;
type State = (typeof states)[number];

interface KeyVersion {
  readonly key: Buffer;
  readonly revision: number;
}

const unlessDenied = (error: unknown): undefined => {
  if (!isPermissionDenied(error)) throw error;
};

/** The prefixes that tell an environment's machines from those of the others. */
function ownPrefixes({ environments }: Definition, environment: Environment): readonly string[] {
  const shared = environments
    .filter((other) => other !== environment)
    .flatMap(({ prefixes }) => prefixes);
  const own = environment.prefixes.filter((prefix) => !shared.includes(prefix));
  return own.length > 0 ? own : environment.prefixes.slice(-1);
}

/** The reports and the keys at one revision. */
export class Machines {
  readonly #context: Context;
  readonly #at: number;
  readonly #reports: ReportSet;
  readonly #hidesReports: boolean;
  readonly #counts = new Map<string, number | undefined>();

  private constructor(context: Context, at: number, reports: ReportSet, hidesReports: boolean) {
    this.#context = context;
    this.#at = at;
    this.#reports = reports;
    this.#hidesReports = hidesReports;
  }

  /** Undefined if the user may read no reports. It reads no history, because a record outlasts its renderer. */
  static async read(context: Context, at: number): Promise<Machines | undefined> {
    const { etcd, signal } = context;
    const ranges = grantedRanges(reportsPrefix, (await knownApplications(context)).permissions);
    if (ranges.length === 0) return undefined;
    const reports = new ReportSet(0);
    const first = await readReports(etcd, ranges, reports, { since: at, until: at, signal }).catch(
      unlessDenied,
    );
    if (first === undefined) return undefined;
    return new Machines(context, at, reports, !covers(ranges, rangeOf({ prefix: reportsPrefix })));
  }

  /** Returns one summary for each environment. A machine counts by the keys that it reads. */
  async of(definition: Definition) {
    const hasReports = this.#reports.live.length + this.#reports.records.length > 0;
    const keys = new Map<string, KeyVersion[] | undefined>();
    for (const prefix of prefixesOf(definition))
      keys.set(prefix, hasReports ? await this.#keysOf(prefix) : []);
    const summaries = [];
    for (const environment of definition.environments)
      summaries.push(
        await this.#summaryOf(environment, ownPrefixes(definition, environment), keys),
      );
    return summaries;
  }

  async #summaryOf(
    { name, prefixes }: Environment,
    own: readonly string[],
    keys: ReadonlyMap<string, KeyVersion[] | undefined>,
  ) {
    // A prefix stands for its keys too, because an environment may have no override yet.
    const ownKeys = own.flatMap((prefix) => [
      Buffer.from(prefix),
      ...(keys.get(prefix) ?? []).map(({ key }) => key),
    ]);
    const delivery = deliveryOf({ revision: 0, keys: ownKeys }, this.#reports);
    const layers = prefixes.map((prefix) => keys.get(prefix));
    const known = layers.flatMap((layer) => layer ?? []);
    const newestRead = newestReadBy(known);
    const rows: { name: string; host: string; state: State }[] = [];
    for (const machine of delivery.machines.filter(({ state }) => state !== "stopped")) {
      const found: State[] = [];
      for (const renderer of machine.renderers.filter(({ state }) => state !== "stopped"))
        found.push(await this.#stateOf(renderer, newestRead(renderer.report)));
      if (layers.includes(undefined)) found.push("unknown");
      const state = states.find((each) => found.includes(each))!;
      rows.push({ name: machine.name, host: escapeText(machine.host), state });
    }
    const renderers = delivery.machines.flatMap((machine) => machine.renderers);
    const isUnrecorded = renderers.some(
      ({ state, record }) => state !== "stopped" && record === undefined,
    );
    return {
      environment: name,
      count: rows.length,
      currentCount: rows.filter(({ state }) => state === "current").length,
      rows: rows
        .toSorted((a, b) => states.indexOf(a.state) - states.indexOf(b.state))
        .slice(0, listedMachinesMax),
      /** Some machines may be missing from the count. */
      mayBeMore:
        this.#hidesReports ||
        this.#reports.isTruncated ||
        delivery.overflows.length > 0 ||
        isUnrecorded,
      /** The revision of the newest key, for a link to its delivery. */
      revision: known.reduce((newest, { revision }) => Math.max(newest, revision), 0),
    };
  }

  async #stateOf({ state, report }: RendererDelivery, newest: number): Promise<State> {
    if (state === "gone") return "gone";
    if (isFailing(report)) return "failing";
    if (report.revision < newest || report.revision === 0) return "waiting";
    // A deletion leaves no revision behind, so only the number of keys shows it.
    for (const [index, prefix] of report.prefixes.entries()) {
      const count = await this.#countOf(prefix);
      if (count === undefined || report.keyCounts === undefined) return "unknown";
      if (count !== report.keyCounts[index]) return "waiting";
    }
    return report.canary !== undefined && hasTakenCanary(report.canary) ? "canary" : "current";
  }

  async #countOf(prefix: string): Promise<number | undefined> {
    const { etcd, signal } = this.#context;
    if (!this.#counts.has(prefix))
      this.#counts.set(
        prefix,
        await etcd.count({ prefix }, { revision: this.#at, signal }).catch(unlessDenied),
      );
    return this.#counts.get(prefix);
  }

  /** Undefined if the user may not read the prefix, or `render` would refuse it for its size. */
  async #keysOf(prefix: string): Promise<KeyVersion[] | undefined> {
    const { etcd, signal } = this.#context;
    if (((await this.#countOf(prefix)) ?? Infinity) > layerKeysMax) return undefined;
    const pairs = await etcd.list({ prefix }, { revision: this.#at, keysOnly: true, signal }).all();
    return pairs.map(({ keyBytes, modRevision }) => ({
      key: Buffer.from(keyBytes),
      revision: modRevision,
    }));
  }
}

/** Returns a function that gives the revision of the newest key that a renderer reads. */
function newestReadBy(keys: readonly KeyVersion[]): (report: Report) => number {
  const bySources = new Map<string, number>();
  return ({ prefixes, keyHashes }) => {
    const id = JSON.stringify([prefixes, keyHashes]);
    const starts = prefixes.map((prefix) => Buffer.from(prefix));
    const isRead = ({ key }: KeyVersion): boolean =>
      starts.some((start) => hasPrefix(key, start)) ||
      (keyHashes.length > 0 && keyHashes.includes(hashOfKey(key)));
    if (!bySources.has(id))
      bySources.set(
        id,
        keys.filter(isRead).reduce((newest, { revision }) => Math.max(newest, revision), 0),
      );
    return bySources.get(id)!;
  };
}

export type MachineSummary = Awaited<ReturnType<Machines["of"]>>[number];
