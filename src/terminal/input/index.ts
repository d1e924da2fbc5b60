// terminal/input: what a command reads: arguments as bytes, standard input and passwords.
export { bytesOf, exactArguments } from "./argument-bytes.ts";
export { askNewPassword, askPassword, readPassword, readSecret } from "./password.ts";
export { inputOf } from "./standard-input.ts";
