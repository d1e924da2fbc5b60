// A reporter for `node --test`. It prints failures and skips as they happen, and nothing about passes.
import { relative } from "node:path";
import type { TestEvent } from "node:test/reporters";
import { inspect } from "node:util";

const outputCharactersMax = 8000;
const indented = (text: string): string => text.trimEnd().replaceAll(/^/gm, "    ");
const pathOf = (file: string | undefined): string => relative(".", file ?? "");

// oxlint-disable-next-line import/no-default-export -- Node loads a reporter by its default export.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  /** The end of each file's output. Random tests print their seeds there. */
  const output = new Map<string, string>();
  const failedFiles = new Set<string>();
  for await (const { type, data } of events) {
    if (type === "test:stdout" || type === "test:stderr" || type === "test:diagnostic") {
      const file = pathOf(data.file);
      const text = `${output.get(file) ?? ""}${data.message.trimEnd()}\n`;
      output.set(file, text.slice(-outputCharactersMax));
    } else if (type === "test:fail") {
      const { error } = data.details;
      failedFiles.add(pathOf(data.file));
      if ("failureType" in error && error.failureType === "subtestsFailed") continue;
      const cause = inspect(error.cause ?? error, { depth: 4 });
      yield `FAIL ${pathOf(data.file)}:${data.line ?? 1}: ${data.name}\n${indented(cause)}\n`;
    } else if (type === "test:pass" && data.skip !== undefined && data.skip !== false) {
      const reason = data.skip === true ? "no reason was given" : data.skip;
      yield `SKIP ${pathOf(data.file)}: ${data.name}: ${reason}\n`;
      if (process.env["CI"] === "true") process.exitCode = 1;
    }
  }
  for (const file of failedFiles) {
    const text = output.get(file);
    if (text !== undefined) yield `Output of ${file}:\n${indented(text)}\n`;
  }
}
