import type * as dns from "node:dns";

/** Loaded at the first name, so that a program that dials only addresses starts sooner. */
export const nodeDns = (): typeof dns => process.getBuiltinModule("node:dns");
