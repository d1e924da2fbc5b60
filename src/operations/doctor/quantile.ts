// A quantile of a Prometheus histogram, as its text has it: all its series taken together.

const bucketLine = /^(\w+)_bucket\{(?:.*,)?le="([^"]+)"\} (\S+)/;

/** With fewer, one slow start would decide. */
const samplesMin = 100;

/** The upper bound of the bucket it lies in; undefined where too little was counted. */
export function quantile(text: string, metric: string, share: number): number | undefined {
  const counts = new Map<number, number>();
  for (const line of text.split("\n")) {
    const [, name, bound = "", count = ""] = bucketLine.exec(line) ?? [];
    if (name !== metric) continue;
    const upTo = bound === "+Inf" ? Infinity : Number(bound);
    counts.set(upTo, (counts.get(upTo) ?? 0) + Number(count));
  }
  const buckets = [...counts].toSorted(([a], [b]) => a - b);
  const total = buckets.at(-1)?.[1] ?? 0;
  if (total < samplesMin) return undefined;
  const [bound] = buckets.find(([, count]) => count >= total * share)!;
  // Beyond the last bound nothing is known but that it is more.
  return bound === Infinity ? buckets.at(-2)?.[0] : bound;
}
