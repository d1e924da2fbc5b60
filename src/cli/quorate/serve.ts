import { realpathSync } from "node:fs";
import { type TerminalOutput, runServer } from "../../server/embed/index.ts";
import { ignoreSignals, tuneV8 } from "../etcd/index.ts";
import { clientCommand, greeting } from "./greeting.ts";
import { TerminalLog } from "./terminal-log.ts";

/** The server under our own name: it greets a person at a terminal, and logs as etcd does elsewhere. */
export async function serve(argv: readonly string[]): Promise<void> {
  tuneV8();
  ignoreSignals();
  await runServer(argv, {
    terminal: process.stderr.isTTY ? terminalOutput() : undefined,
    offersConsole: true,
  });
}

function terminalOutput(): TerminalOutput {
  const write = (text: string): void => void process.stderr.write(text);
  const log = new TerminalLog(write);
  return {
    log: log.asLog(),
    ready: (config, consoleUrl) => {
      write(
        greeting(
          config,
          clientCommand(process.env, realpathSync(process.argv[1] ?? ".")),
          consoleUrl,
        ),
      );
      log.started();
    },
  };
}
