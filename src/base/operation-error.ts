/** An operation cannot be done as it was asked. The message is for a person and safe to print. */
export class OperationError extends Error {
  override readonly name: string = "OperationError";
}
