// core/errors: a catalogue of etcd's errors, each with its gRPC code and exact text. A function
// such as `errors.compacted()` always returns the same frozen object, so throwing it captures no
// stack, and it can be compared with `===`. Other modules decide when an error applies. Quorate's
// own errors do not belong here.
export { errorByMessage, errors, watchCancelReasons } from "./catalog.ts";
export { Code, codeName } from "./code.ts";
export { EtcdError, statusText } from "./etcd-error.ts";
export { errorOfStatusText, isRevocation, revocationRevision } from "./cancel-reason.ts";
