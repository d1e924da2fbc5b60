// programs/quorate/login: the commands with which a person signs in to a cluster in a terminal.
import { type CommandSpec, exactly, flags } from "../../../io/command-line/index.ts";

const login: CommandSpec = {
  use: "login [options]",
  short: "Sign in to a cluster with its identity provider, in a browser",
  long: `Sign in to a cluster with its identity provider, in a browser.
Afterwards quorate and its etcdctl use this login for the same endpoints, unless they
are given another user, token or certificate.`,
  flags: [
    flags.string("provider", "the issuer or client ID to use, if the cluster has several"),
    flags.string("listen", "the loopback address to which the provider sends the browser back", {
      default: "127.0.0.1:0",
    }),
    flags.bool("yes", "do not ask if the provider has changed, or was used for other endpoints"),
  ],
  arguments: exactly(0),
  run: async (call) => (await import("./login.ts")).login(call),
};

const logout: CommandSpec = {
  use: "logout",
  short: "Delete the tokens of a login, and revoke it at the provider",
  arguments: exactly(0),
  run: async (call) => (await import("./login.ts")).logout(call),
};

const token: CommandSpec = {
  use: "token",
  short: "Print a token of your login, for curl or Go's etcdctl",
  arguments: exactly(0),
  run: async (call) => (await import("./login.ts")).token(call),
};

export const loginCommands = [login, logout, token];
