// Node's dot reporter, followed by what it leaves out: what was not tested, and the seeds of random tests.
import { basename } from "node:path";
import { dot, type TestEvent } from "node:test/reporters";

/** A test that cannot judge something, or not at once, says so in a line that begins with these words. */
const untested = /^(not run|not judged|tried again): /;

/** The runner shows lines that begin with `NOTE` even when their file passes. */
function linesOf({ type, data }: TestEvent): string[] {
  if (type === "test:pass" && typeof data.skip === "string")
    return [`NOTE not run: ${data.name}: ${data.skip}`];
  if (type !== "test:stdout" && type !== "test:diagnostic") return [];
  if (data.message.startsWith("QUORATE_SEED="))
    return [`${basename(data.file ?? "")}: ${data.message}`];
  return data.message.split("\n").flatMap((line) => (untested.test(line) ? [`NOTE ${line}`] : []));
}

// oxlint-disable-next-line import/no-default-export -- Node loads a reporter by its default export.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const lines = new Set<string>();
  async function* watched(): AsyncGenerator<TestEvent, void> {
    for await (const event of events) {
      for (const line of linesOf(event)) lines.add(line);
      yield event;
    }
  }
  yield* dot(watched());
  for (const line of lines) yield `${line}\n`;
}
