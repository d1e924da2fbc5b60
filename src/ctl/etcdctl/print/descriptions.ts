// Prints whole messages with the descriptor tables. Only formats that need the tables load them,
// because they cost a tenth of a start.
import type { GoJson } from "./go-json.ts";
import type * as messageTables from "./message-json.ts";

type Tables = typeof messageTables;
let tables: Tables | undefined;

/** To be awaited before anything is printed as JSON or protobuf. */
export async function loadDescriptions(): Promise<void> {
  tables ??= await import("./message-json.ts");
}

function loaded(): Tables {
  if (tables === undefined) throw new Error("the descriptions of messages are not loaded");
  return tables;
}

export const messageJson = (fullName: string, message: object): { [name: string]: GoJson } =>
  loaded().messageJson(fullName, message);

export const messageBytes = (fullName: string, message: object): Uint8Array =>
  loaded().messageBytes(fullName, message);
