import { gunzipSync, gzip } from "node:zlib";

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

/**
 * Decompresses one gzip body to at most `bytesMax` bytes. It runs on the main thread, because requests
 * are a few MiB at most.
 */
export function gunzip(
  bytes: Uint8Array,
  bytesMax: number,
): Uint8Array | "cut short" | "no gzip header" | "too large" | "damaged" {
  // Go reads all ten bytes of the header before it checks them.
  if (bytes.length < 10) return "cut short";
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return "no gzip header";
  try {
    return gunzipSync(bytes, { maxOutputLength: bytesMax });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === "ERR_BUFFER_TOO_LARGE" ? "too large" : "damaged";
  }
}
