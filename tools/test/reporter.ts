// A reporter for node:test, in the process of the tests. It prints failures, skips and diagnostics,
// and nothing about passes. stages.ts reads the lines that begin with FAIL and SKIP.
import { relative } from "node:path";
import type { TestEvent } from "node:test/reporters";
import { inspect } from "node:util";

/** A test that ends early can leave a server open, which would keep its file's process alive. */
const idleMsMax = 10_000;

const indented = (text: string): string => text.trimEnd().replaceAll(/^/gm, "    ");

// oxlint-disable-next-line import/no-default-export -- Node loads a reporter by its default export.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  let hasFailed = false;
  let hasMissedProgram = false;
  let hasSkippedHook = false;
  /** Tests that their parent has cancelled. The parent's result comes next, and says why. */
  const cancelled: string[] = [];
  let running = 0;
  let idle: NodeJS.Timeout | undefined;
  // Node counts a missing program as a failure.
  const settleExitCode = (): void => {
    if (hasFailed || cancelled.length > 0) process.exitCode = 1;
    else if (hasMissedProgram) process.exitCode = 0;
  };
  const giveUp = (): never => {
    settleExitCode();
    return process.exit();
  };
  for await (const { type, data } of events) {
    if (type === "test:dequeue") running++;
    else if (type === "test:complete") running = Math.max(0, running - 1);
    else if (type === "test:diagnostic") {
      // An error that is thrown after its test has ended arrives only as a diagnostic.
      if (data.message.startsWith("Error: ")) hasFailed = true;
      yield `${data.message}\n`;
    } else if (type === "test:pass" && data.skip !== undefined && data.skip !== false) {
      // Details after a colon differ from test to test, and the summary groups by reason.
      const reason = data.skip === true ? "no reason was given" : data.skip.split(/\n|: /)[0];
      yield `\nSKIP ${data.name}\t${reason}\n`;
    } else if (type === "test:fail") {
      const { error } = data.details;
      const failureType = "failureType" in error ? error.failureType : undefined;
      const isOfHook = failureType === "hookFailed";
      const cause = inspect(error.cause ?? error, { depth: 4 });
      // The error of test/missing.ts may be inside an assertion's, or in the output of a child.
      const missing = /MissingProgramError: ([^\n\\']*)/.exec(cause)?.[1];
      if (missing !== undefined) {
        hasMissedProgram = true;
        // A suite reports only the first of its hooks that fails.
        hasSkippedHook ||= isOfHook && data.details.type !== "suite";
        for (const name of cancelled.splice(0)) yield `\nSKIP ${name}\t${missing}\n`;
        yield `\nSKIP ${data.name}\t${missing}\n`;
      } else if (failureType === "cancelledByParent" && data.nesting > 0) {
        cancelled.push(data.name);
      } else if (
        (failureType !== "subtestsFailed" || cancelled.length > 0) &&
        !(isOfHook && hasSkippedHook)
      ) {
        // After a skipped `before`, an `after` fails to close what was never opened. That is no failure.
        hasFailed = true;
        const place = `${relative(".", data.file ?? "")}:${data.line ?? 1}`;
        yield `\nFAIL ${place}: ${data.name}\n${indented(cause)}\n`;
        for (const name of cancelled.splice(0)) yield `    cancelled: ${name}\n`;
      }
    }
    clearTimeout(idle);
    if (running === 0 && (hasFailed || hasMissedProgram))
      idle = setTimeout(giveUp, idleMsMax).unref();
  }
  settleExitCode();
}
