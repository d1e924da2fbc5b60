// Prints the response header in the formats that show its fields.
import { id64Hex } from "../../../base/index.ts";
import type { ResponseHeader } from "../../../core/proto/index.ts";
import type { GoJson } from "./go-json.ts";
import { messageJson } from "./descriptions.ts";
import type { Page } from "./page.ts";
import type { Style } from "./view.ts";

export interface Headed {
  readonly header: ResponseHeader | undefined;
}

export const identity = (id: bigint, { isHex }: Style): string =>
  isHex ? id64Hex(id) : String(BigInt.asUintN(64, id));

/** The revision is left out where an answer has none. */
export function headerFields(page: Page, { header }: Headed, style: Style): void {
  page.line(`"ClusterID" : ${identity(header?.clusterId ?? 0n, style)}`);
  page.line(`"MemberID" : ${identity(header?.memberId ?? 0n, style)}`);
  if (header !== undefined && header.revision > 0) page.line(`"Revision" : ${header.revision}`);
  page.line(`"RaftTerm" : ${header?.raftTerm ?? 0}`);
}

export const headerJson = ({ header }: Headed): { [name: string]: GoJson } =>
  header === undefined ? {} : messageJson("etcdserverpb.ResponseHeader", header);

/** Returns the header for `--hex`, which prints ids as hexadecimal strings. */
export const hexHeaderJson = ({ header }: Headed): GoJson =>
  header === undefined
    ? null
    : {
        ...headerJson({ header }),
        cluster_id: id64Hex(header.clusterId),
        member_id: id64Hex(header.memberId),
      };
