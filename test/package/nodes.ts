// Downloads the supported Node versions from npm into .cache.
import { join } from "node:path";
import { npmTool } from "../npm-tool.ts";

/** The oldest that is supported, and the last of each line when this was written. */
export const nodeVersions = ["20.19.0", "22.24.0", "24.24.0", "26.15.1"] as const;

/** The folder that holds `node` of a version. */
export const nodeFolder = (version: string): string =>
  join(npmTool(`node-${process.platform}-${process.arch}`, version), "bin");
