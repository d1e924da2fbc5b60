// Callbacks of the client's user.
import { errorText } from "../../base/index.ts";

/** Calls a listener. What it throws becomes a process warning, so that it cannot break a call. */
export function notify<Value>(listener: ((value: Value) => void) | undefined, value: Value): void {
  try {
    listener?.(value);
  } catch (error) {
    process.emitWarning(`a listener of the etcd client threw: ${errorText(error)}`);
  }
}
