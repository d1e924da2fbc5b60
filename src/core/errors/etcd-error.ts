import { type Code, codeName } from "./code.ts";

/**
 * An error as a client sees it: a gRPC code and a text. Catalogue errors are shared objects, so `===`
 * works and throwing is cheap. Their stack does not show where they were thrown.
 */
export class EtcdError extends Error {
  override readonly name = "EtcdError";
  readonly code: Code;

  constructor(code: Code, message: string) {
    super(message);
    this.code = code;
  }
}

/** As Go prints a status error, and as a watch is told why it was refused. */
export const statusText = (error: EtcdError): string =>
  `rpc error: code = ${codeName(error.code)} desc = ${error.message}`;
