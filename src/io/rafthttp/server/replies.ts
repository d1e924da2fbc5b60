// Short responses, formatted as Go's http.Error writes them.
import type { HeaderFields, PeerResponse } from "../../http/index.ts";
import { encodeUtf8, type Id64, id64FromHex } from "../../../base/index.ts";

/** Replies with `text` and a newline, as plain text. */
export function replyError(
  response: PeerResponse,
  status: number,
  text: string,
  headers: HeaderFields = {},
): void {
  const body = encodeUtf8(`${text}\n`);
  response.head(status, {
    ...headers,
    "Content-Type": "text/plain; charset=utf-8",
    "X-Content-Type-Options": "nosniff",
    "Content-Length": String(body.length),
  });
  response.write(body);
  response.end();
}

export function replyWrongMethod(response: PeerResponse, allowed: string): void {
  replyError(response, 405, "Method Not Allowed", { Allow: allowed });
}

export function replyNoContent(response: PeerResponse, headers: HeaderFields): void {
  response.head(204, headers);
  response.end();
}

/** Parses a member id like Go's ParseUint(text, 16, 64): either case, with any leading zeros. */
export function memberIdOf(text: string): Id64 | undefined {
  const found = /^0*([0-9a-f]{1,16})$/i.exec(text);
  return found === null ? undefined : id64FromHex(found[1]!.toLowerCase());
}
