// `quorate install`.
import type { Call } from "../../io/command-line/index.ts";
import { lockSettings, requireRoot } from "../../operations/machine/index.ts";
import { planInstall } from "../../operations/setup/index.ts";
import { linesOf, reportingFailure } from "./failures.ts";

export const install = (call: Call): Promise<void> =>
  reportingFailure(async () => {
    requireRoot();
    using _ = lockSettings();
    const { steps, notes } = await planInstall(call.arguments[0]!, {
      allowsOlder: call.flags.bool("allow-older"),
    });
    const texts = steps.map(({ text }) => text).filter(Boolean);
    if (texts.length === 0) call.out("nothing to do\n");
    if (call.flags.bool("dry-run"))
      return call.out(linesOf([...texts.map((text) => `would ${text}`), ...notes]));
    // The member's user must be able to enter the folders that are made, whatever root's umask is.
    process.umask(0o022);
    for (const { text, run } of steps) {
      if (text !== "") call.out(linesOf([text]));
      await run();
    }
    call.out(linesOf(notes));
  });
