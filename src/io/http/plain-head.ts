// Recognizes the head of the most ordinary POST. It never refuses a request: whatever is in any way
// unusual is left to Node's parser, so that the two cannot disagree on where a request ends.

export interface PlainHead {
  readonly url: string;
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly bodyBytes: number;
}

export const plainHeadBytesMax = 8 * 1024;
export const plainBodyBytesMax = 64 * 1024;

const requestLine = /^POST (\/[a-z0-9/]+) HTTP\/1\.1$/;
const fieldLine = /^([A-Za-z0-9-]+): ([!-~](?:[ -~]*[!-~])?)$/;
/** Fields that change how a request is framed, or that Node treats in its own way. */
const unusual = new Set([
  "transfer-encoding",
  "expect",
  "upgrade",
  "proxy-connection",
  "set-cookie",
]);

/** `text` ends before the empty line. */
export function plainHeadOf(text: string): PlainHead | undefined {
  const [first = "", ...lines] = text.split("\r\n");
  const url = requestLine.exec(first)?.[1];
  if (url === undefined) return undefined;
  const headers: Record<string, string> = {};
  for (const line of lines) {
    const field = fieldLine.exec(line);
    if (field === null) return undefined;
    const name = field[1]!.toLowerCase();
    if (name in headers || unusual.has(name)) return undefined;
    headers[name] = field[2]!;
  }
  const { host = "", connection = "keep-alive", "content-length": length = "" } = headers;
  if (!/^[\w.:[\]-]+$/.test(host) || connection.toLowerCase() !== "keep-alive") return undefined;
  if (!/^\d{1,5}$/.test(length) || Number(length) > plainBodyBytesMax) return undefined;
  return { url, headers, bodyBytes: Number(length) };
}
