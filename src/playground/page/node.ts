// Stands in for the other modules of Node in the browser. It has what the client and the console's server use
// on a member in the same tab. The bundler makes every other import undefined, such as those for sockets.
import { textOf } from "../../io/text/index.ts";
import { browserClock } from "./clock.ts";

const unavailable = (what: string) => (): never => {
  throw new Error(`the playground cannot ${what}`);
};

export const get = unavailable("fetch a member's metrics");
export const inflateRawSync = unavailable("decode Kubernetes objects");

export const hostname = (): string => "browser";

export const isUtf8 = (bytes: Uint8Array): boolean => textOf(bytes) !== undefined;

const withoutSubscribers = () => ({ hasSubscribers: false, publish: (): void => {} });
export { withoutSubscribers as channel, withoutSubscribers as tracingChannel };

export const setImmediate = (): Promise<void> =>
  new Promise((resolve) => browserClock.later(resolve));

/** A browser cannot interrupt a script, so a slow pattern in a schema delays the visitor's own tab. */
export const runInNewContext = (_code: string, { run }: { run: () => void }): void => run();

/** It compares what JSON and YAML documents consist of. */
export function isDeepStrictEqual(one: unknown, other: unknown): boolean {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null)
    return Object.is(one, other);
  if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return false;
  const entriesOf = (value: object): Map<unknown, unknown> =>
    value instanceof Map ? value : new Map(Object.entries(value));
  const others = entriesOf(other);
  const entries = [...entriesOf(one)];
  return (
    entries.length === others.size &&
    entries.every(([name, value]) => others.has(name) && isDeepStrictEqual(value, others.get(name)))
  );
}
