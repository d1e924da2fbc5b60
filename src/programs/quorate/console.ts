// quorate console: the console for any etcd.
import { accessSync, constants } from "node:fs";
import { errorText, parseLoopbackAddress } from "../../base/index.ts";
import { startConsole } from "../../centre/console/server/index.ts";
import { passwordAdvice, ProviderOutage } from "../../connection/tokens/index.ts";
import {
  type ConsoleAddress,
  readSharing,
  type Sharing,
} from "../../server/extensions/console-settings/index.ts";
import { type Call, ExitError } from "../../io/command-line/index.ts";
import { readSettings, type Settings } from "../../terminal/connection/index.ts";
import { failureText, nodeClock } from "../../io/host/node/index.ts";
import { keepRunning } from "../shared/exit/index.ts";

const sharingFlags = {
  listen: "--listen",
  url: "--public-url",
  certFile: "--https-cert",
  keyFile: "--https-key",
  proxies: "--trusted-proxy",
};

function readListener({ flags }: Call): { address: ConsoleAddress | undefined; sharing?: Sharing } {
  const listen = flags.string("listen");
  const given = {
    listen,
    url: flags.string("public-url"),
    certFile: flags.string("https-cert"),
    keyFile: flags.string("https-key"),
    proxies: flags.strings("trusted-proxy").join(),
  };
  try {
    const shared = readSharing(given, sharingFlags);
    if (shared !== undefined) return shared;
  } catch (error) {
    throw new ExitError(128, errorText(error));
  }
  const address = parseLoopbackAddress(listen);
  if (listen === "" || address !== undefined) return { address };
  throw new ExitError(
    128,
    `--listen must be a loopback address such as 127.0.0.1:2378, not "${listen}"`,
    "to share the console at another address, use --public-url",
  );
}

/**
 * A stored login stops waiting for its provider just before the call would time out, which would blame
 * the cluster. The refresh continues, so the page's next call may find its token.
 */
function namingSilentProvider({ flags }: Call, settings: Settings): Settings {
  const { login, commandTimeoutMs } = settings;
  const source = login.token;
  const isGiven = flags.string("token-file") !== "" || flags.string("token-command") !== "";
  if (typeof source === "string" || isGiven || commandTimeoutMs <= 0) return settings;
  const token = (doubted?: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const giveUp = (): void => reject(new ProviderOutage("no response in time", passwordAdvice));
      void source(doubted)
        .then(resolve, reject)
        .finally(nodeClock.after(0.9 * commandTimeoutMs, giveUp));
    });
  return { ...settings, login: { ...login, token } };
}

/** Returns when the console listens. It keeps the process alive. */
export async function runConsole(call: Call): Promise<void> {
  const { address, sharing } = readListener(call);
  const options = {
    sharing,
    isReadOnly: call.flags.bool("read-only"),
    auditLogs: call.flags.strings("audit-log"),
  };
  try {
    for (const path of options.auditLogs) accessSync(path, constants.R_OK);
  } catch (error) {
    throw new ExitError(128, `--audit-log needs a readable file: ${errorText(error)}`);
  }
  const settings = await readSettings(call, { usesStoredLogin: sharing === undefined });
  const access = namingSilentProvider(call, settings);
  call.treatOutputAsLog?.();
  const onBug = (error: Error): void => call.err(`quorate: ${failureText(error)}\n`);
  const { url } = await startConsole(access, nodeClock, address, { ...options, onBug }).catch(
    (error: unknown) => {
      throw new ExitError(1, errorText(error));
    },
  );
  keepRunning();
  call.out(
    `The console for ${settings.endpoints.join(", ")} is at\n\n  ${url}\n\nPress Ctrl-C to stop it.\n`,
  );
}
