// quorate console: the console for any etcd.
import { accessSync, constants } from "node:fs";
import { errorText, parseLoopbackAddress } from "../../base/index.ts";
import { startConsole } from "../../console/server/index.ts";
import { type Call, ExitError } from "../../io/command-line/index.ts";
import { readSettings } from "../../ctl/etcdctl/cluster/index.ts";
import { nodeClock } from "../../io/host/node/index.ts";

/** Returns when the console listens. It keeps the process alive. */
export async function runConsole(call: Call): Promise<void> {
  const listen = call.flags.string("listen");
  const address = parseLoopbackAddress(listen);
  if (listen !== "" && address === undefined)
    throw new ExitError(
      128,
      `--listen takes a loopback address such as 127.0.0.1:2378, not "${listen}"`,
    );
  const options = {
    isReadOnly: call.flags.bool("read-only"),
    auditLogs: call.flags.strings("audit-log"),
  };
  try {
    for (const path of options.auditLogs) accessSync(path, constants.R_OK);
  } catch (error) {
    throw new ExitError(128, `--audit-log needs a readable file: ${errorText(error)}`);
  }
  const settings = await readSettings(call);
  const { url } = await startConsole(settings, nodeClock, address, options).catch(
    (error: unknown) => {
      throw new ExitError(1, errorText(error));
    },
  );
  call.out(
    `The console for ${settings.endpoints.join(", ")} is at\n\n  ${url}\n\nCtrl-C stops it.\n`,
  );
}
