import type * as dns from "node:dns";

/** Loads node:dns on first use, so that a program that dials only IP addresses starts sooner. */
export const nodeDns = (): typeof dns => process.getBuiltinModule("node:dns");
