// How a call ended, read from HTTP/2 header fields (PROTOCOL-HTTP2.md; grpc-go http_util.go).
import { Code } from "../../core/errors/index.ts";
import type { HeaderField } from "../http2/client/index.ts";

export interface CallStatus {
  readonly code: number;
  readonly message: string;
  /** The server has not begun the call, so it is safe to retry, even if it is a write. */
  readonly wasNotSent?: boolean;
}

const codeOfHttp: Readonly<Record<number, Code>> = {
  400: Code.Internal,
  401: Code.Unauthenticated,
  403: Code.PermissionDenied,
  404: Code.Unimplemented,
  429: Code.Unavailable,
  502: Code.Unavailable,
  503: Code.Unavailable,
  504: Code.Unavailable,
};

function valueOf(fields: readonly HeaderField[], name: string): string | undefined {
  for (const field of fields) if (field.name === name) return field.value;
  return undefined;
}

const ok: CallStatus = { code: Code.OK, message: "" };

/** Returns the gRPC status in these header fields, or undefined if they contain none. */
export function statusOf(fields: readonly HeaderField[]): CallStatus | undefined {
  const code = valueOf(fields, "grpc-status");
  if (code === undefined) return undefined;
  if (code === "0") return ok;
  return {
    code: /^\d{1,9}$/.test(code) ? Number(code) : Code.Unknown,
    message: decodeMessage(valueOf(fields, "grpc-message") ?? ""),
  };
}

/** Maps an HTTP response without a gRPC status to an error. Returns undefined for a valid response. */
export function httpFault(fields: readonly HeaderField[]): CallStatus | undefined {
  const status = valueOf(fields, ":status");
  if (status === "200") {
    const contentType = valueOf(fields, "content-type") ?? "";
    if (contentType.startsWith("application/grpc")) return undefined;
    const what = "unexpected HTTP status code received from server: 200 (OK); transport: ";
    const why = `received unexpected content-type ${JSON.stringify(contentType)}`;
    return { code: Code.Unknown, message: what + why };
  }
  const message = `unexpected HTTP status code received from server: ${status}`;
  return { code: codeOfHttp[Number(status)] ?? Code.Unknown, message };
}

/** Percent-decoding that leaves a malformed escape as it stands. */
function decodeMessage(text: string): string {
  if (!text.includes("%")) return text;
  const bytes: number[] = [];
  for (let at = 0; at < text.length; at++) {
    const hex = /^%[0-9A-Fa-f]{2}/.exec(text.slice(at, at + 3));
    bytes.push(hex === null ? text.charCodeAt(at) : parseInt(hex[0].slice(1), 16));
    if (hex !== null) at += 2;
  }
  return Buffer.from(bytes).toString("utf8");
}
