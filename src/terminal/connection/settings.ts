// Reads the connection flags and ETCDCTL_* variables in etcdctl's order, so the first error is the
// same.
import { existsSync } from "node:fs";
import { errorText, parseEndpoints, variableOfFlag, redactSplitLogins } from "../../base/index.ts";
import {
  loginsPathOf,
  tokenOfCommand,
  tokenOfFile,
  type TokenSource,
} from "../../connection/tokens/index.ts";
import { discoverEndpoints } from "../../io/dns/index.ts";
import { redactValue } from "../../io/host/index.ts";
import type { ClientTls } from "../../io/http/index.ts";
import {
  type Call,
  childEnvironment,
  ExitError,
  setFlagsFromEnvironment,
} from "../../io/command-line/index.ts";
import { type Format, formats, logText, type Style } from "../go-output/index.ts";
import { askPassword } from "../input/index.ts";
import type { TlsFiles } from "./tls-settings.ts";

export interface Login {
  readonly username: string;
  readonly password: string;
  readonly token: string | TokenSource;
}

export interface Settings {
  /** The valid endpoints, without passwords. */
  readonly endpoints: readonly string[];
  /** Every item of the list as it was given, for commands that report on each. */
  readonly givenEndpoints: readonly string[];
  readonly dialTimeoutMs: number;
  readonly keepalive: { readonly timeMs: number; readonly timeoutMs: number };
  /** 0 means the default, here and in the next field. */
  readonly requestBytesMax: number;
  readonly receiveBytesMax: number;
  /** Undefined: no TLS, except where an endpoint says https. */
  readonly tls: TlsFiles | undefined;
  readonly login: Login;
  readonly style: Style;
  readonly commandTimeoutMs: number;
}

const watchVariables = ["ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END"];

/**
 * Call this only once for each command, and pass the result on. A second call would mistake the flags that
 * variables have set for flags on the command line, and would ask for the password again.
 */
export async function readSettings(call: Call, { usesStoredLogin = true } = {}): Promise<Settings> {
  readVariables(call);
  const { flags } = call;
  const givenEndpoints = await endpointsOf(call);
  const tls = tlsFilesOf(call);
  const login = await loginOf(call);
  const format = flags.string("write-out") as Format;
  if (!formats.includes(format)) throw new ExitError(4, "unsupported output format");
  const endpoints = validEndpoints(call, givenEndpoints);
  const needsLogin = usesStoredLogin && login.username === "" && login.token === "";
  return {
    endpoints,
    givenEndpoints,
    tls,
    login: needsLogin ? { ...login, token: await storedToken(call, { endpoints, tls }) } : login,
    dialTimeoutMs: flags.durationMs("dial-timeout"),
    keepalive: {
      timeMs: flags.durationMs("keepalive-time"),
      timeoutMs: flags.durationMs("keepalive-timeout"),
    },
    requestBytesMax: flags.integer("max-request-bytes"),
    receiveBytesMax: flags.integer("max-recv-bytes"),
    style: { format, isHex: flags.bool("hex") },
    commandTimeoutMs: flags.durationMs("command-timeout"),
  };
}

/** The code for TLS is loaded only when the flags ask for it. */
export const loadTls = async ({ tls }: Settings): Promise<ClientTls | undefined> =>
  tls && (await import("./tls-settings.ts")).tlsOf(tls);

function readVariables({ command, environment, err, flags }: Call): void {
  const known = command.name === "watch" ? watchVariables : [];
  const inherited = [...command.inheritedFlags];
  const found = setFlagsFromEnvironment(inherited, "ETCDCTL", environment, known);
  const log = (level: "warn" | "fatal", message: string, variable: string): void =>
    err(
      logText({
        level,
        message,
        caller: "etcdctl/settings",
        fields: { "environment-variable": variable },
      }),
    );
  for (const setting of found.unknown) {
    const name = setting.slice(0, setting.indexOf("="));
    const value = redactValue(name, setting.slice(name.length + 1));
    log("warn", "unrecognized environment variable", `${name}=${value}`);
  }
  for (const { variable, error } of found.unreadable) {
    log("warn", `environment variable has a value that cannot be read: ${error}`, variable);
  }
  if (found.shadowed !== undefined) {
    const message =
      "conflicting environment variable is shadowed by corresponding command-line flag " +
      "(either unset environment variable or disable flag))";
    log("fatal", message, found.shadowed);
    throw new ExitError(1, "");
  }
  if (!flags.bool("debug")) return;
  for (const flag of inherited) {
    const name = variableOfFlag(flag.name, "ETCDCTL");
    err(`${name}=${redactValue(name, flag.text)}\n`);
  }
}

/** The endpoints of `--discovery-srv`, or else of `--endpoints`. */
async function endpointsOf({ flags, err }: Call): Promise<readonly string[]> {
  const given = redactSplitLogins(flags.strings("endpoints")).map((endpoint) => endpoint.trim());
  const domain = flags.string("discovery-srv");
  if (domain === "") return given;
  const serviceName = flags.string("discovery-srv-name");
  const found = await discoverEndpoints({ domain, serviceName }).catch((error: Error) => {
    throw new ExitError(1, error.message);
  });
  const secure = found.filter((endpoint) => {
    if (flags.bool("insecure-discovery") || !endpoint.startsWith("http://")) return true;
    // Go prints the host with its trailing dot.
    err(`ignoring discovered insecure endpoint "${endpoint.replace(/:\d+$/, ".$&")}"\n`);
    return false;
  });
  return secure.length === 0 ? given : secure;
}

/**
 * Warns about invalid items, and fails if the list has no other. An empty list fails later, as in
 * Go.
 */
export function validEndpoints({ err }: Call, given: readonly string[]): string[] {
  if (given.length === 0) return [];
  const warn = (problem: string): void => {
    const message = `cannot use the ${problem}`;
    err(logText({ level: "warn", message, caller: "etcdctl/settings", fields: {} }));
  };
  try {
    return parseEndpoints(given, warn).map(({ text }) => text);
  } catch (error) {
    throw new ExitError(1, errorText(error));
  }
}

function tlsFilesOf({ flags }: Call): TlsFiles | undefined {
  for (const name of ["cert", "key", "cacert"]) {
    if (flags.isChanged(name) && flags.string(name) === "") {
      throw new ExitError(128, `empty string is passed to --${name} option`);
    }
  }
  const files = {
    cert: flags.string("cert"),
    key: flags.string("key"),
    cacert: flags.string("cacert"),
    serverName: flags.bool("insecure-discovery") ? "" : flags.string("discovery-srv"),
    skipsVerification: flags.bool("insecure-skip-tls-verify"),
  };
  const isAsked = Object.values(files).some((value) => value !== "" && value !== false);
  return isAsked || !flags.bool("insecure-transport") ? files : undefined;
}

async function storedToken(
  { environment }: Call,
  cluster: Pick<Settings, "endpoints" | "tls">,
): Promise<Login["token"]> {
  const path = loginsPathOf(environment);
  if (path === undefined || !existsSync(path)) return "";
  return (await import("./logins/index.ts")).storedTokenOf(path, cluster);
}

function tokenOf({ flags, environment }: Call): Login["token"] {
  const file = flags.string("token-file");
  const command = flags.string("token-command");
  if (file === "" && command === "") return flags.string("auth-jwt-token");
  const names = ["token-file", "token-command", "auth-jwt-token", "user"];
  const [first, second] = names.filter((name) => flags.string(name) !== "");
  if (second !== undefined)
    throw new ExitError(
      128,
      `--${first} and --${second}, or their ETCDCTL_ variables, are both set: choose one`,
    );
  if (file !== "") return tokenOfFile(file);
  // The command may be one of our tools, which must not run it again.
  const inherited = { ...childEnvironment(environment), ETCDCTL_TOKEN_COMMAND: undefined };
  return tokenOfCommand(command, inherited);
}

async function loginOf(call: Call): Promise<Login> {
  const token = tokenOf(call);
  if (token !== "") return { username: "", password: "", token };
  const user = call.flags.string("user");
  return userAndPassword(call, user, {
    given: call.flags.string("password"),
    prompt: "Password: ",
  });
}

/** Reads the login from `name:password`, from a separate password flag, or from a prompt. */
export async function userAndPassword(
  call: Call,
  user: string,
  { given, prompt }: { readonly given: string; readonly prompt: string },
): Promise<Login> {
  const token = "";
  if (user === "") return { username: "", password: "", token };
  if (given !== "") return { username: user, password: given, token };
  const colon = user.indexOf(":");
  if (colon >= 0) {
    return { username: user.slice(0, colon), password: user.slice(colon + 1), token };
  }
  return { username: user, password: await askPassword(call, prompt), token };
}
