import { existsSync, readFileSync } from "node:fs";
import { type ClientTls, systemPool } from "../../../io/http/index.ts";

/** For https without TLS flags. It trusts the machine's roots as Go does, and NODE_EXTRA_CA_CERTS. */
export const defaultTls: ClientTls = () => {
  const extra = process.env["NODE_EXTRA_CA_CERTS"] ?? "";
  return { ca: [...systemPool(), ...(existsSync(extra) ? [readFileSync(extra)] : [])] };
};
