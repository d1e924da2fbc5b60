// core/errors: each of etcd's errors, with its gRPC code and exact text. `errors.compacted()` always
// returns the same frozen object, so throwing captures no stack and `===` works. Other modules decide
// when an error applies. Errors of our own do not belong here.
export { errorByMessage, errors, watchCancelReasons } from "./catalog.ts";
export { Code, codeName } from "./code.ts";
export { EtcdError, statusText } from "./etcd-error.ts";
