// Prints responses about leases. Go's client wraps them in its own structs, so JSON shows the
// header flattened, and `protobuf` shows only the header.
import { id64Hex, id64Signed, quoteBytes } from "../../../base/index.ts";
import {
  encodeResponseHeader,
  type LeaseGrantResponse,
  type LeaseKeepAliveResponse,
  type LeaseLeasesResponse,
  type LeaseRevokeResponse,
  type LeaseTimeToLiveResponse,
  makeResponseHeader,
} from "../../../core/proto/index.ts";
import { ExitError } from "../../../io/command-line/index.ts";
import type { Style } from "../../../terminal/go-output/index.ts";
import { type Headed, headerFields, headerJson, type OutputPage, type View } from "./view.ts";

export const leaseHex = (id: bigint): string => id64Hex(id).padStart(16, "0");

const headerOnly = ({ header }: Headed): Uint8Array =>
  encodeResponseHeader(header ?? makeResponseHeader());

const idField = (page: OutputPage, id: bigint, { isHex }: Style): void =>
  page.line(`"ID" : ${isHex ? leaseHex(id) : id64Signed(id)}`);

export const grantView: View<LeaseGrantResponse> = {
  simple: (page, { ID, TTL }) => page.line(`lease ${leaseHex(ID)} granted with TTL(${TTL}s)`),
  fields: leaseFields,
  json: (answer) => ({
    ...headerJson(answer),
    ID: id64Signed(answer.ID),
    TTL: answer.TTL,
    Error: answer.error,
  }),
  protobuf: headerOnly,
};

export const revokeView: View<{ readonly id: bigint; readonly answer: LeaseRevokeResponse }> = {
  simple: (page, { id }) => page.line(`lease ${leaseHex(id)} revoked`),
  fields: (page, { answer }, style) => headerFields(page, answer, style),
  json: ({ answer }) => ({ header: headerJson(answer) }),
  protobuf: () => {
    throw new ExitError(4, "marshal unsupported for type *clientv3.LeaseRevokeResponse");
  },
};

export const keepAliveView: View<LeaseKeepAliveResponse> = {
  simple: (page, { ID, TTL }) => page.line(`lease ${leaseHex(ID)} keepalived with TTL(${TTL})`),
  fields: leaseFields,
  json: (answer) => ({ ...headerJson(answer), ID: id64Signed(answer.ID), TTL: answer.TTL }),
  protobuf: headerOnly,
};

export const timeToLiveView: View<{ answer: LeaseTimeToLiveResponse; showsKeys: boolean }> = {
  simple: (page, { answer: { ID, TTL, grantedTTL, keys }, showsKeys }) => {
    if (grantedTTL === 0 && TTL === -1) {
      return page.line(`lease ${leaseHex(ID)} already expired`);
    }
    page.text(`lease ${leaseHex(ID)} granted with TTL(${grantedTTL}s), remaining(${TTL}s)`);
    if (showsKeys) {
      page.text(", attached keys([");
      for (const [at, key] of keys.entries()) {
        if (at > 0) page.text(" ");
        page.rawBytes(key);
      }
      page.text("])");
    }
    page.line();
  },
  fields: (page, { answer }, style) => {
    leaseFields(page, answer, style);
    page.line(`"GrantedTTL" : ${answer.grantedTTL}`);
    for (const key of answer.keys) page.line(`"Key" : ${quoteBytes(key)}`);
  },
  json: ({ answer }) => ({
    ...headerJson(answer),
    id: id64Signed(answer.ID),
    ttl: answer.TTL,
    "granted-ttl": answer.grantedTTL,
    keys: answer.keys.length === 0 ? null : answer.keys,
  }),
  protobuf: ({ answer }) => headerOnly(answer),
};

export const leasesView: View<LeaseLeasesResponse> = {
  simple: (page, { leases }) => {
    page.line(`found ${leases.length} leases`);
    for (const { ID } of leases) page.line(leaseHex(ID));
  },
  fields: (page, answer, style) => {
    headerFields(page, answer, style);
    for (const { ID } of answer.leases) idField(page, ID, style);
  },
  json: (answer) => ({
    ...headerJson(answer),
    leases: answer.leases.map(({ ID }) => ({ id: id64Signed(ID) })),
  }),
  protobuf: headerOnly,
};

function leaseFields(page: OutputPage, answer: LeaseKeepAliveResponse, style: Style): void {
  headerFields(page, answer, style);
  idField(page, answer.ID, style);
  page.line(`"TTL" : ${answer.TTL}`);
}
