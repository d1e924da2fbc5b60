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

/** Formats an error like Go's status package. A refused watch gets this text. */
export const statusText = (error: EtcdError): string =>
  `rpc error: code = ${codeName(error.code)} desc = ${error.message}`;
