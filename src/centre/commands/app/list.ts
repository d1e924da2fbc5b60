// app list.
import { escapeForTerminal } from "../../../base/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { sourcesOf } from "../../../settings/index.ts";
import { listApplications } from "../../operations/index.ts";
import { withCentre } from "../centre.ts";

export const list = (call: Call): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const { applications, invalid, isComplete } = await listApplications(centre);
    for (const { name, definition } of applications) {
      if (isJson(call)) {
        call.out(jsonLine({ name, ...definition }));
        continue;
      }
      for (const environment of definition.environments) {
        const prefixes = sourcesOf(environment).map(({ key }) => key);
        call.out(`${escapeForTerminal([name, environment.name, prefixes.join(" ")].join("  "))}\n`);
      }
    }
    for (const { name, problem } of invalid) {
      if (isJson(call)) call.out(jsonLine({ name, problem }));
      else call.err(`the definition of ${escapeForTerminal(name)} is invalid: ${problem}\n`);
    }
    if (!isComplete && invalid.length === 0)
      call.err("there may be further applications, which you may not read\n");
  });
