import { humanSize } from "../../../base/index.ts";
import type { Call } from "../../command-line/index.ts";
import { isJson, jsonLine, tableText } from "../../printing/index.ts";
import { withEtcd } from "../cluster.ts";
import { nameOf, seenMembers } from "../../../operations/members/index.ts";
import { type StoredSize, storedSizes } from "../../../operations/sizes/index.ts";
import { sizesTable } from "./top.ts";

const prefixesShown = 5;

export const space = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, { commandTimeoutMs }) => {
    const members = await seenMembers(etcd, commandTimeoutMs);
    const rows = members.map(({ member, status }) => {
      if (status === undefined) return [nameOf(member), "no answer", "", "", ""];
      const { databaseBytes, databaseBytesInUse, databaseBytesMax } = status;
      const free = databaseBytes - databaseBytesInUse;
      const quota = databaseBytesMax > 0 ? humanSize(databaseBytesMax) : "";
      return [nameOf(member), ...[databaseBytes, databaseBytesInUse, free].map(humanSize), quota];
    });
    if (!isJson(call))
      call.out(tableText(["member", "file", "in use", "free pages", "quota"], rows));
    const sizes = await storedSizes(etcd, { prefix: "", separator: "/", depth: 2 });
    const sum = (field: Exclude<keyof StoredSize, "prefix">): number =>
      sizes.reduce((total, size) => total + size[field], 0);
    const [keys, versions, bytes, liveBytes] = [
      sum("keys"),
      sum("versions"),
      sum("bytes"),
      sum("liveBytes"),
    ];
    if (isJson(call)) {
      const databases = members.map(({ member, status }) => ({
        name: member.name,
        databaseBytes: status?.databaseBytes ?? null,
        databaseBytesInUse: status?.databaseBytesInUse ?? null,
        databaseBytesMax: status?.databaseBytesMax ?? null,
      }));
      const prefixes = sizes.slice(0, prefixesShown);
      return call.out(jsonLine({ members: databases, prefixes, keys, versions, bytes, liveBytes }));
    }
    if (sizes.length > 0) call.out(sizesTable(sizes.slice(0, prefixesShown)));
    const free = members.map(({ status }) =>
      status === undefined ? 0 : status.databaseBytes - status.databaseBytesInUse,
    );
    call.out(`${keys} keys take ${humanSize(liveBytes)}.\n`);
    call.out(
      `${versions - keys} older versions take ${humanSize(bytes - liveBytes)}: ` +
        "a compaction gives them back.\n",
    );
    call.out(
      `Free pages take up to ${humanSize(Math.max(0, ...free))}: ` +
        "a defragmentation gives them back to the disk.\n",
    );
    call.err("quorate space recover does both, in the right order\n");
  });
