// quorate console: the console for any etcd.
import { accessSync, constants } from "node:fs";
import { errorText, parseLoopbackAddress } from "../../base/index.ts";
import { startConsole } from "../../centre/console/server/index.ts";
import {
  type ConsoleAddress,
  readSharing,
  type Sharing,
} from "../../server/extensions/console-settings/index.ts";
import { type Call, ExitError } from "../../io/command-line/index.ts";
import { readSettings } from "../../terminal/connection/index.ts";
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
  call.treatOutputAsLog?.();
  const onBug = (error: Error): void => call.err(`quorate: ${failureText(error)}\n`);
  const { url } = await startConsole(settings, nodeClock, address, { ...options, onBug }).catch(
    (error: unknown) => {
      throw new ExitError(1, errorText(error));
    },
  );
  keepRunning();
  call.out(
    `The console for ${settings.endpoints.join(", ")} is at\n\n  ${url}\n\nPress Ctrl-C to stop it.\n`,
  );
}
