// The variables that a program or a command of the user inherits.
import { type Call, childEnvironment } from "../../../io/command-line/index.ts";

const loginVariables = [
  "ETCDCTL_USER",
  "ETCDCTL_PASSWORD",
  "ETCDCTL_AUTH_JWT_TOKEN",
  "ETCDCTL_TOKEN_FILE",
  "ETCDCTL_TOKEN_COMMAND",
];

/** It must not get the login, with which it could read every key that is not allowed. */
export function programEnvironment({ environment }: Call): NodeJS.ProcessEnv {
  const inherited = childEnvironment(environment);
  for (const name of loginVariables) Reflect.deleteProperty(inherited, name);
  return inherited;
}
