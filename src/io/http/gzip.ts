import { gzip } from "node:zlib";

/** Whether the `Accept-Encoding` header allows gzip (RFC 9110 §12.5.3). */
export function wantsGzip(accepted = ""): boolean {
  const quality = (encoding: string): number => {
    const found = accepted.split(",").find((item) => item.split(";", 1)[0]!.trim() === encoding);
    if (found === undefined) return -1;
    return Number(/;\s*q=([\d.]+)/.exec(found)?.[1] ?? 1);
  };
  const plain = Math.max(quality("identity"), quality("*"));
  return quality("gzip") > Math.max(plain, 0);
}

/** Compresses off the main thread. If that fails, the input is returned unchanged. */
export function compressed(
  text: string,
  done: (body: Uint8Array | string, isCompressed: boolean) => void,
): void {
  gzip(text, (error, body) => (error === null ? done(body, true) : done(text, false)));
}
