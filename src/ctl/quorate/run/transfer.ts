// import and export.
import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { errorText, escapeForTerminal } from "../../../base/index.ts";
import {
  keyCount,
  planWrites,
  type Report,
  type WantedKey,
} from "../../../operations/history/index.ts";
import {
  exporter,
  exportFormats,
  importFormats,
  parseImport,
} from "../../../operations/transfer/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { choiceOf } from "../arguments.ts";
import { withEtcd } from "../cluster.ts";
import { pagesAt } from "../moments.ts";
import { planOptionsOf, runPlan } from "../run-plan.ts";

/** All files are read and checked before the first key is put. */
export const importKeys = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const files: (readonly WantedKey[])[] = [];
    for (const path of call.arguments) files.push(await keysOf(call, path));
    const ifAbsent = call.flags.bool("if-absent");
    if (ifAbsent && call.flags.bool("force"))
      throw new ExitError(128, "--if-absent and --force contradict each other");
    const plan = await planWrites(etcd, files.flat(), { ...planOptionsOf(call), ifAbsent });
    const existing = plan.leftOut.filter(({ reason }) => reason === "exists").length;
    const summaryOf = (count: number, verb: string, appeared = 0): string =>
      `${count} keys ${verb}` +
      (existing + appeared > 0 ? `, ${existing + appeared} were there and are left alone` : "") +
      (plan.unchanged > 0 ? `, ${plan.unchanged} had their values already` : "");
    const status = await runPlan(call, etcd, plan, {
      // An import sets the file's values, even if a key has changed meanwhile.
      onConflict: ifAbsent ? "skip" : "overwrite",
      isQuiet: true,
      acceptsConflicts: true,
      summary: ({ done, conflicts }: Report) => summaryOf(done.length, "put", conflicts.length),
    });
    if (plan.leftOut.some(({ reason }) => reason === "expired"))
      call.err("hint: --leased imports keys whose lease this cluster lacks. They never expire\n");
    if (call.flags.bool("dry-run")) call.err(`${summaryOf(plan.changes.length, "would be put")}\n`);
    return status;
  });

/** The path `-` is standard input. */
async function keysOf(call: Call, path: string): Promise<readonly WantedKey[]> {
  const name = path === "-" ? "standard input" : path;
  const separator = call.flags.string("separator");
  if (separator === "") throw new ExitError(128, "--separator takes at least one character");
  const options = {
    name,
    separator,
    profiles: call.flags.strings("profile").map((each) => each.trim()),
    format: choiceOf(call, "format", importFormats),
    prefix: Buffer.from(call.flags.string("prefix")),
  };
  const reading = path === "-" ? buffer(call.input?.() ?? process.stdin) : readFile(path);
  const bytes = await reading.catch((error: unknown) => {
    throw new ExitError(1, escapeForTerminal(`${name}: ${errorText(error)}`));
  });
  const { format, keys, notes } = parseImport(bytes, options);
  if (format !== "list") call.err(`reading ${escapeForTerminal(name)} with --format=${format}\n`);
  for (const note of notes) call.err(`${note}\n`);
  return keys;
}

export const exportKeys = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const format = exporter(choiceOf(call, "format", exportFormats) ?? "ndjson");
    const skipsLeased = call.flags.bool("skip-leased");
    let [header, leased] = [format.header, 0];
    for await (const pairs of pagesAt(call, etcd)) {
      const permanent = pairs.filter(({ lease }) => lease === 0n);
      leased += pairs.length - permanent.length;
      call.out(header + (skipsLeased ? permanent : pairs).map(format.textOf).join(""));
      header = "";
    }
    if (leased === 0) return;
    call.err(
      skipsLeased
        ? `${keyCount(leased)} left out for having a lease\n`
        : `${keyCount(leased)} with a lease, as locks have, would never expire after an ` +
            `import (--skip-leased leaves them out)\n`,
    );
  });
