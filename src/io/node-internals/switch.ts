// Decides once for the process whether Node's internals are used.
import { Socket } from "node:net";

/** The major versions of Node on which test/package/install.test.ts runs the server. */
export const testedMajors: readonly number[] = [20, 22, 24, 26];

interface Runtime {
  /** The value of QUORATE_NODE_INTERNALS. */
  readonly variable: string | undefined;
  readonly versions: { readonly node: string };
  /** A socket that is not connected. */
  readonly socket: object;
}

/** Returns the reason to leave this runtime's internals alone, or "" if there is none. */
export function objectionTo({ variable = "", versions, socket }: Runtime): string {
  // Someone who sets the variable probably wants the internals off, so a misspelt value turns them off too.
  if (variable !== "" && variable !== "on") return `QUORATE_NODE_INTERNALS is ${variable}`;
  // Bun and Deno report a version of Node too.
  if ("bun" in versions || "deno" in versions) return "this runtime is not Node";
  const major = Number.parseInt(versions.node, 10);
  if (variable !== "on" && !testedMajors.includes(major)) return `Node ${major} is not tested`;
  const symbols = Object.getOwnPropertySymbols(socket).map(({ description }) => description);
  const missing =
    ["_handle", "_server", "_parent"].find((field) => !(field in socket)) ??
    ["kBuffer", "kBufferCb"].find((symbol) => !symbols.includes(symbol));
  return missing === undefined ? "" : `sockets in this version of Node have no ${missing}`;
}

let objection: string | undefined;

/** Returns the reason why Node's internals are not used, or "" if they are. */
export function whyInternalsAreOff(): string {
  const { env, versions } = process;
  objection ??= objectionTo({
    variable: env["QUORATE_NODE_INTERNALS"],
    versions,
    socket: new Socket(),
  });
  return objection;
}

export const usesNodeInternals = (): boolean => (objection ?? whyInternalsAreOff()) === "";
