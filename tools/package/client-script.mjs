// The entry point of the client's bundle: its public API, and what the commands need beyond that.
export * from "../../src/client/index.ts";
export { decodeKeyValue } from "../../src/client/settings/client.ts";
