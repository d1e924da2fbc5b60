import { escapeForTerminal } from "../../base/index.ts";
import { OperationError } from "../connection/index.ts";

/** Ends the operation with a message, which may quote files and has one sentence or command a line. */
export function refuse(...lines: string[]): never {
  throw new OperationError(lines.map((line) => escapeForTerminal(line)).join("\n"));
}
