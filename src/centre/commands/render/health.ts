// The flag --health, and the checks that it stands for.
import { existsSync } from "node:fs";
import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { createSecureContext, type SecureContext } from "node:tls";
import { escapeForTerminal } from "../../../base/index.ts";
import { after } from "../../../client/wire/index.ts";
import type { Health } from "../../rollout/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { defaultRoots } from "../../../io/http/index.ts";
import { refuseFlags, wrongUsage } from "./options.ts";
import { runShellCommand } from "./shell-command.ts";

const checkMsMax = 10_000;
/** Each waiting machine has this many watches. */
const atOnceMax = 100;

/** Only a command gets the environment. The check fails at once when the signal aborts. */
export type HealthCheck = (environment: NodeJS.ProcessEnv, signal: AbortSignal) => Promise<Health>;

/** A redirect says nothing about the program. Its query may have a token, so that is not printed. */
function statusText({ statusCode = 0, headers: { location } }: IncomingMessage): string {
  if (statusCode < 300 || statusCode >= 400 || location === undefined)
    return `responds with ${statusCode}`;
  const target = escapeForTerminal(location.replace(/[?#].*/s, "").slice(0, 200));
  return `responds with ${statusCode}, a redirect to ${target}, which is not followed. Give --health the final URL`;
}

let machineRoots: SecureContext | undefined;

function get(url: URL, signal: AbortSignal, onResponse: (response: IncomingMessage) => void) {
  const options = { agent: false, signal };
  if (url.protocol !== "https:") return getHttp(url, options, onResponse);
  machineRoots ??= createSecureContext({ ca: defaultRoots() });
  const secure = { ...options, secureContext: machineRoots };
  return getHttps(url, secure, onResponse);
}

/** Each check has a new connection, because an old one may lead to the old process. */
function request(url: URL, timeoutMs: number, signal: AbortSignal): Promise<Health> {
  return new Promise((resolve) => {
    const fail = (text: string, { responds }: { responds: boolean }): void =>
      resolve({ kind: "unhealthy", reason: `the health URL ${text}`, responds });
    const sent = get(url, signal, (response) => {
      const { statusCode = 0 } = response;
      response.on("error", () => {}).resume();
      if (statusCode >= 200 && statusCode < 300) resolve({ kind: "healthy" });
      else fail(statusText(response), { responds: true });
    });
    const cancelTimeout = after(timeoutMs, () =>
      sent.destroy(new Error(`no response in ${timeoutMs / 1000} s`)),
    );
    sent
      .on("close", cancelTimeout)
      .on("error", ({ code, message }: NodeJS.ErrnoException) =>
        fail(`cannot be reached (${escapeForTerminal(code ?? message)})`, { responds: false }),
      );
  });
}

/** A mistyped URL must not be run as a command, whose failures would make the program count as down. */
function urlOf(text: string): URL | undefined {
  const isPath = /^\/\S*$/.test(text) && !existsSync(text);
  const isAddress = /^(?:[\w.-]*:|\[\S*\]|https?\/|(?:localhost|[\d.]+\d)(?:\/|$))/i.test(text);
  if (!isPath && (!isAddress || /^[a-z]:\\/i.test(text))) return undefined;
  if (/^https?:\/\/[^/\s]\S*$/i.test(text) && URL.canParse(text)) return new URL(text);
  return wrongUsage("--health is neither a command nor a URL such as http://127.0.0.1:8080/health");
}

/** Checks the flags. Returns undefined without --health. */
export function healthCheckOf(call: Call): HealthCheck | undefined {
  const { flags } = call;
  if (flags.durationMs("min-healthy") < 0) wrongUsage("--min-healthy cannot be negative");
  if (flags.integer("at-once") < 1 || flags.integer("at-once") > atOnceMax)
    wrongUsage(`--at-once must be between 1 and ${atOnceMax}`);
  if (!flags.isChanged("health")) {
    refuseFlags(call, ["health-timeout"], "--health");
    return undefined;
  }
  if (!flags.bool("watch") || !flags.isChanged("app"))
    wrongUsage("--health needs --watch and --app");
  if (flags.bool("no-report")) wrongUsage("--health and --no-report exclude each other");
  if (flags.durationMs("health-timeout") <= 0)
    wrongUsage("--health-timeout must be greater than 0");
  const text = flags.string("health").trim() || wrongUsage("--health needs a URL or a command");
  const timeoutMs = Math.min(checkMsMax, Math.ceil(flags.durationMs("health-timeout")));
  const url = urlOf(text);
  if (url !== undefined) return (_, signal) => request(url, timeoutMs, signal);
  return async (environment, signal) => {
    const failure = await runShellCommand(text, {
      environment,
      timeoutMs,
      signal,
      output: "ignore",
    });
    return failure === undefined
      ? { kind: "healthy" }
      : { kind: "unhealthy", reason: `the health command ${failure}` };
  };
}
