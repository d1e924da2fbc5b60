// Loads node:tls and node:https on first use. They take a tenth of the start time, and a member without
// TLS needs neither.
import type * as https from "node:https";
import type * as tls from "node:tls";

export const nodeTls = (): typeof tls => process.getBuiltinModule("node:tls");
export const nodeHttps = (): typeof https => process.getBuiltinModule("node:https");
