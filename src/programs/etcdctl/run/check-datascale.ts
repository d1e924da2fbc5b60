// check datascale: how much memory a server takes for many keys.
import { errorText } from "../../../base/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { fetchPage, Metrics, pageOptions, urlOf } from "../../../admin/metrics/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { readSettings, type Settings } from "../../../terminal/connection/index.ts";
import { bar, ProgressLine } from "../../../terminal/printing/index.ts";
import {
  belowPrefix,
  compactAt,
  defragmentAll,
  type Load,
  loadOf,
  mustBeEmpty,
} from "./check-common.ts";
import { manyClients, writeLoad } from "./check-load.ts";

const workloads: Readonly<Record<Load, { readonly keys: number; readonly clients: number }>> = {
  s: { keys: 10_000, clients: 50 },
  m: { keys: 100_000, clients: 200 },
  l: { keys: 1_000_000, clients: 500 },
  xl: { keys: 3_000_000, clients: 1000 },
};
const pairBytes = 1024;

export async function checkDatascale(call: Call): Promise<number> {
  const { keys, clients: count } = workloads[loadOf(call)];
  const prefix = call.flags.string("prefix");
  const settings = await readSettings(call);
  const clients = await manyClients(call, settings, count);
  const first = clients[0]!;
  try {
    await mustBeEmpty(first, prefix, `Delete with etcdctl del --prefix ${prefix} first`);
    const before = await memoryOf(call, settings, "before");
    call.out(
      `Start data scale check for work load [${keys} key-value pairs, ` +
        `${pairBytes} bytes per key-value, ${count} concurrent clients].\n`,
    );
    const { errors } = await writeLoad(clients, {
      prefix,
      keyBytes: pairBytes / 2,
      valueBytes: pairBytes / 2,
      ...countedWrites(keys),
    });
    const after = await memoryOf(call, settings, "after");
    const { header } = await first.ask(methods.deleteRange, belowPrefix(prefix), {
      timeoutMs: undefined,
    });
    if (call.flags.bool("auto-compact")) await compactAt(first, header?.revision ?? 0);
    if (call.flags.bool("auto-defrag")) await defragmentAll(first);
    if (errors.size > 0) {
      call.out("FAIL: too many errors\n");
      for (const [text, times] of errors) call.out(`FAIL: ERROR(${text}) -> ${times}\n`);
      return 1;
    }
    const used = ((after - before) / (1024 * 1024)).toFixed(2);
    call.out(`PASS: Approximate system memory used : ${used} MB.\n`);
    return 0;
  } finally {
    for (const client of clients) client[Symbol.dispose]();
  }
}

async function memoryOf(call: Call, settings: Settings, when: string): Promise<number> {
  const bytes = await residentBytes(call, settings);
  if (bytes > 0) return bytes;
  const what = "process_resident_memory_bytes";
  call.out(`FAIL: Could not read ${what} ${when} the put operations.\n`);
  throw new ExitError(1, "");
}

/** Limits the load to a number of writes and tracks its progress. */
function countedWrites(keys: number): {
  readonly next: () => Promise<boolean>;
  readonly onWritten: () => void;
} {
  const progress = new ProgressLine();
  let begun = 0;
  let written = 0;
  return {
    next: () => Promise.resolve(begun++ < keys),
    onWritten: () => {
      progress.show(bar(++written / keys));
      if (written === keys) progress[Symbol.dispose]();
    },
  };
}

const metric = "process_resident_memory_bytes";

/** Returns 0 and prints the reason if the metric cannot be read. */
async function residentBytes(call: Call, { endpoints, tls }: Settings): Promise<number> {
  const [endpoint = ""] = endpoints;
  try {
    // As in etcdctl, an endpoint without a scheme is asked by plain HTTP.
    const url = urlOf(endpoint, { tls: undefined });
    const options = pageOptions({ tls, commandTimeoutMs: 30_000 });
    const { text } = await fetchPage(url, "/metrics", options);
    const value = new Metrics(text).value(metric);
    if (value !== undefined) return value;
    call.out(`could not find: ${metric}\n`);
  } catch (error) {
    call.out(`fetch error: ${errorText(error)}\n`);
  }
  return 0;
}
