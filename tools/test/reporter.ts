// A reporter for node:test, which passes its events to stages.ts as lines of JSON.
import type { TestEvent } from "node:test/reporters";
import { inspect } from "node:util";

type StageEvent =
  | { readonly type: "pass"; readonly name: string }
  | { readonly type: "skip"; readonly reason: string }
  | { readonly type: "fail"; readonly name: string; readonly details: string }
  | { readonly type: "end" }
  | { readonly type: "output"; readonly text: string };

const marker = "test-event ";
const recentLengthMax = 2000;

/** Any other line is plain output, including one that was cut off when its process was killed. */
export function eventOf(line: string): StageEvent {
  const plain: StageEvent = { type: "output", text: line };
  try {
    return line.startsWith(marker) ? (JSON.parse(line.slice(marker.length)) as StageEvent) : plain;
  } catch {
    return plain;
  }
}

function translate({ type, data }: TestEvent, recentOutput: string): StageEvent | undefined {
  if (type === "test:stdout" || type === "test:stderr" || type === "test:diagnostic")
    return { type: "output", text: data.message.trimEnd() };
  // A file that never finishes loading gives a summary of no tests.
  if (type === "test:summary" && data.file === undefined && data.counts.tests > 0)
    return { type: "end" };
  if (type === "test:pass") {
    if (data.skip === undefined || data.skip === false) return { type: "pass", name: data.name };
    return { type: "skip", reason: data.skip === true ? "no reason given" : data.skip };
  }
  if (type !== "test:fail") return undefined;
  const { error } = data.details;
  // After an error outside of any test, only the process's output has the cause.
  const cause =
    "exitCode" in error
      ? `${recentOutput}The process exited with ${String(error.exitCode ?? Reflect.get(error, "signal"))}`
      : inspect(error.cause ?? error, { depth: 4 });
  return { type: "fail", name: data.name, details: `at ${data.file}:${data.line}\n${cause}` };
}

// oxlint-disable-next-line import/no-default-export -- Node loads a reporter by its default export.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  let recentOutput = "";
  for await (const original of events) {
    const event = translate(original, recentOutput);
    if (event === undefined) continue;
    if (event.type === "output")
      recentOutput = `${recentOutput}${event.text}\n`.slice(-recentLengthMax);
    yield `${marker}${JSON.stringify(event)}\n`;
  }
}
