import { humanSize } from "../../../base/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { isJson, jsonLine, tableText } from "../../printing/index.ts";
import { withEtcd } from "../cluster.ts";
import { type StoredSize, storedSizes } from "../../../operations/sizes/index.ts";

export const top = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const [prefix = ""] = call.arguments;
    const { flags } = call;
    const separator = flags.string("separator");
    if (separator === "") throw new ExitError(128, "--separator takes at least one character");
    const [depth, limit] = [flags.integer("depth"), flags.integer("limit")];
    if (depth < 1 || limit < 1) throw new ExitError(128, "--depth and --limit are at least 1");
    const sizes = await storedSizes(etcd, { prefix, separator, depth });
    const largest = sizes.slice(0, limit);
    call.out(isJson(call) ? largest.map(jsonLine).join("") : sizesTable(largest));
  });

export const sizesTable = (sizes: readonly StoredSize[]): string =>
  tableText(
    ["prefix", "keys", "versions", "size", "old versions"],
    sizes.map(({ prefix, keys, versions, bytes, liveBytes }) => [
      prefix,
      String(keys),
      String(versions),
      humanSize(bytes),
      humanSize(bytes - liveBytes),
    ]),
  );
