// Prometheus' text format 0.0.4, as client_golang writes it.
import { Histogram } from "../../base/index.ts";
import type { Quantiles } from "../../io/host/index.ts";
import type { Family, Sample } from "./family.ts";

export const contentType = "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

/** The lines of one family; none when it has no samples. */
export function familyText(family: Family, samples: Iterable<Sample>): string {
  const { name, kind, help } = family;
  const lines: string[] = [];
  for (const { labels, value } of samples) {
    const pairs = pairsOf(family, labels);
    if (typeof value === "number") {
      lines.push(`${name}${inBraces(pairs)} ${floatText(value)}`);
    } else if (value instanceof Histogram) pushHistogram(lines, name, pairs, value);
    else pushSummary(lines, name, pairs, value);
  }
  if (lines.length === 0) return "";
  return `# HELP ${name} ${escapeHelp(help)}\n# TYPE ${name} ${kind}\n${lines.join("\n")}\n`;
}

/** Most samples bring the same array of labels to every scrape. */
const knownPairs = new WeakMap<readonly string[], { names: readonly string[]; pairs: string }>();

/** A sample's labels, sorted by name. */
function pairsOf({ labels: names }: Family, values: readonly string[]): string {
  const known = knownPairs.get(values);
  if (known?.names === names) return known.pairs;
  const pairs = names
    .map((name, at) => pair(name, values[at] ?? ""))
    .toSorted()
    .join(",");
  knownPairs.set(values, { names, pairs });
  return pairs;
}

function pushHistogram(
  lines: string[],
  name: string,
  pairs: string,
  { bounds, counts, sum }: Histogram,
): void {
  let total = 0;
  for (const [at, count] of counts.entries()) {
    total += count;
    const bound = at < bounds.length ? floatText(bounds[at]!) : "+Inf";
    lines.push(`${name}_bucket${withLast(pairs, `le="${bound}"`)} ${floatText(total)}`);
  }
  lines.push(`${name}_sum${inBraces(pairs)} ${floatText(sum)}`);
  lines.push(`${name}_count${inBraces(pairs)} ${floatText(total)}`);
}

function pushSummary(
  lines: string[],
  name: string,
  pairs: string,
  { quantiles, sum, count }: Quantiles,
): void {
  for (const [quantile, value] of quantiles) {
    const labels = withLast(pairs, `quantile="${floatText(quantile)}"`);
    lines.push(`${name}${labels} ${floatText(value)}`);
  }
  lines.push(`${name}_sum${inBraces(pairs)} ${floatText(sum)}`);
  lines.push(`${name}_count${inBraces(pairs)} ${floatText(count)}`);
}

const inBraces = (pairs: string): string => (pairs === "" ? "" : `{${pairs}}`);
const withLast = (pairs: string, last: string): string =>
  inBraces(pairs === "" ? last : `${pairs},${last}`);
const pair = (label: string, value: string): string => `${label}="${escapeLabel(value)}"`;
const escapeHelp = (text: string): string =>
  text.replaceAll("\\", "\\\\").replaceAll("\n", String.raw`\n`);
const escapeLabel = (text: string): string =>
  /["\\\n]/.test(text) ? escapeHelp(text).replaceAll('"', String.raw`\"`) : text;

/** strconv.FormatFloat(value, 'g', -1, 64). */
export function floatText(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (!Number.isFinite(value)) return value > 0 ? "+Inf" : "-Inf";
  const size = Math.abs(value);
  if (size === 0 || (size >= 1e-4 && size < 1e6)) return String(value);
  const [mantissa = "", exponentText = ""] = value.toExponential().split("e");
  const exponent = Number(exponentText);
  const sign = exponent < 0 ? "-" : "+";
  return `${mantissa}e${sign}${String(Math.abs(exponent)).padStart(2, "0")}`;
}
