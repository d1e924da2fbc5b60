import type { Pair } from "../../../client/index.ts";
import { escapeBytes } from "../../../operations/values/index.ts";
import type { Call } from "../../command-line/index.ts";
import { valueFormatter } from "../arguments.ts";
import { withEtcd } from "../cluster.ts";
import { bytesJson, versionJson } from "../json.ts";
import { pagesAt } from "../moments.ts";
import { isJson, jsonLine } from "../../printing/index.ts";

export const show = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const showValue = valueFormatter(call);
    const lineOf = isJson(call)
      ? (pair: Pair) => jsonLine({ ...bytesJson("key", pair.keyBytes), ...versionJson(pair) })
      : (pair: Pair) => `${escapeBytes(pair.keyBytes)}  ${showValue(pair.bytes)}\n`;
    for await (const pairs of pagesAt(call, etcd)) call.out(pairs.map(lineOf).join(""));
  });
