// Metric families and their samples.
import { exponentialBounds, type Histogram } from "../../base/index.ts";
import type { Quantiles } from "../../io/host/index.ts";

export type MetricKind = "counter" | "gauge" | "histogram" | "summary";

export interface Family {
  readonly name: string;
  readonly kind: MetricKind;
  readonly help: string;
  /** Label names; without any there is exactly one sample, at first zero. */
  readonly labels: readonly string[];
  /** A histogram's upper bounds, without infinity. */
  readonly bounds: readonly number[];
}

export interface Sample {
  /** One for each label of the family, in its order. */
  readonly labels: readonly string[];
  readonly value: number | Histogram | Quantiles;
}

/** Called at each scrape. */
export type Reader = () => Iterable<Sample>;

interface Rest {
  readonly labels?: readonly string[];
  /** Exponential buckets: first bound, factor and count. */
  readonly bounds?: readonly [start: number, factor: number, count: number];
}

const family = (kind: MetricKind, name: string, help: string, rest: Rest): Family => ({
  name,
  kind,
  help,
  labels: rest.labels ?? [],
  bounds: rest.bounds === undefined ? [] : exponentialBounds(...rest.bounds),
});

export const counter = (name: string, help: string, rest: Rest = {}): Family =>
  family("counter", name, help, rest);
export const gauge = (name: string, help: string, rest: Rest = {}): Family =>
  family("gauge", name, help, rest);
export const histogram = (name: string, help: string, rest: Rest = {}): Family =>
  family("histogram", name, help, rest);
export const summary = (name: string, help: string): Family => family("summary", name, help, {});
