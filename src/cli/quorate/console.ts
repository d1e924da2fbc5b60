// quorate console: the console for any etcd.
import { accessSync, constants } from "node:fs";
import { errorText, parseLoopbackAddress } from "../../base/index.ts";
import { startConsole } from "../../console/server/index.ts";
import {
  type Call,
  exactly,
  ExitError,
  flags,
  type Program,
  runProgram,
} from "../../ctl/command-line/index.ts";
import { connectionFlags, readSettings, standardOutput } from "../../ctl/etcdctl/cluster/index.ts";
import { nodeClock } from "../../io/host/node/index.ts";

async function run(call: Call): Promise<void> {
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

const program: Program = {
  use: "quorate",
  short: "",
  flags: [],
  sharedFlags: connectionFlags,
  commands: [
    {
      use: "console [options]",
      short: "Serve the console for any etcd, on loopback",
      flags: [
        flags.string(
          "listen",
          "loopback address (default 127.0.0.1:2378, or a free port if that is taken)",
        ),
        flags.bool("read-only", "refuse every change, and hide the buttons for them"),
        {
          name: "audit-log",
          kind: "stringSlice",
          usage: "members' audit logs, to show who made each change",
        },
      ],
      arguments: exactly(0),
      run,
    },
  ],
};

/** Returns no exit code while the console runs. */
export const runConsole = async (argv: readonly string[]): Promise<number | undefined> =>
  (await runProgram(program, ["console", ...argv], standardOutput)) || undefined;
