import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { errnoTexts, joinHostPort } from "../../base/index.ts";

/** Where to listen. Port 0 takes a free one. A unix socket left by a dead process is replaced. */
export type ListenAddress =
  | { readonly host: string; readonly port: number; readonly reusePort?: boolean }
  | { readonly path: string };

/** A listen error with Go's text and Node's code. */
export function listenError(address: ListenAddress, error: NodeJS.ErrnoException): Error {
  const isUnix = "path" in address;
  // libuv reports a missing folder as EACCES.
  const isNowhere = isUnix && error.code === "EACCES" && !existsSync(dirname(address.path));
  const code = isNowhere ? "ENOENT" : String(error.code);
  const why = errnoTexts[code];
  if (why === undefined) return error;
  const where = isUnix ? `unix ${address.path}` : `tcp ${joinHostPort(address.host, address.port)}`;
  const wrapped = new Error(`listen ${where}: bind: ${why}`, { cause: error });
  return Object.assign(wrapped, { code });
}
