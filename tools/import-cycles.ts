// Finds import cycles between files and between modules, for tools/layers.ts.
import { cyclesIn, type Import } from "./imports.ts";

/**
 * The only allowed import cycles between files. Each part imports its owner with `import type`, so
 * no cycle exists at run time. Paths are relative to `folder`.
 */
const knownCycles = [
  {
    folder: "src/core/mvcc/watch/",
    owners: ["stream", "watcher-index", "event-run"],
    parts: ["watcher"],
    reason:
      "A watcher points at its stream, its index and its pending events, so delivery needs no lookup.",
  },
  {
    folder: "src/core/proto/",
    owners: ["messages"],
    parts: ["dispatch-order", "presence"],
    reason: "The generated codecs call two hand-written rules about their own messages.",
  },
  {
    folder: "src/io/http2/",
    owners: ["connection"],
    parts: ["receiver", "stream"],
    reason: "A stream and the receiver reach the sender and the windows through their connection.",
  },
];

function isExcused(
  { file, target, isTypeOnly }: Import,
  known: (typeof knownCycles)[number],
): boolean {
  const { folder, owners, parts } = known;
  return (
    isTypeOnly &&
    owners.some((owner) => target === `${folder}${owner}.ts`) &&
    parts.some((part) => file.startsWith(folder + part.replace(/\w$/, "$&.ts")))
  );
}

export function cycleViolations(
  imports: readonly Import[],
  layers: Readonly<Record<string, readonly string[]>>,
): string[] {
  // An `import()` runs after its file has loaded, so a command may import its own declaration.
  const files = imports.filter(
    (one) => !one.isDynamic && !knownCycles.some((known) => isExcused(one, known)),
  );
  const modules = Object.entries(layers).flatMap(([file, all]) =>
    all.map((target) => ({ file, target })),
  );
  const stale = knownCycles.filter((known) => !imports.some((one) => isExcused(one, known)));
  return [
    ...cyclesIn([...files, ...modules]).map((path) => `import cycle: ${path.join(" -> ")}`),
    ...stale.map(({ reason }) => `this known cycle is gone, so remove its entry: ${reason}`),
  ];
}
