import { existsSync, realpathSync } from "node:fs";
import { delimiter, join, relative, resolve } from "node:path";
import { setV8Flags } from "../../io/node-internals/index.ts";
import {
  type Config,
  etcdVersion,
  quorateVersion,
  runServer,
  type TerminalOutput,
} from "../../server/embed/index.ts";
import { ignoreSignals } from "../etcd/index.ts";
import { TerminalLog } from "./terminal-log.ts";

/** The server under our own name: it greets a person at a terminal, and logs as etcd does elsewhere. */
export async function serve(argv: readonly string[]): Promise<void> {
  setV8Flags();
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

// The text that a terminal shows when the server is ready: its address, its data directory, what to try
// and how to stop.

const defaultEndpoint = "http://localhost:2379";

export function greeting(config: Config, client: string, consoleUrl?: string): string {
  const consoleLine = consoleUrl === undefined ? "" : `\n  console   ${consoleUrl}`;
  const [endpoint = defaultEndpoint] = config.advertiseClientUrls.map(({ text }) => text);
  const endpoints = endpoint === defaultEndpoint ? "" : ` --endpoints ${endpoint}`;
  return `Quorate ${quorateVersion()}, for etcd ${etcdVersion}, is ready.

  clients   ${config.advertiseClientUrls.map(({ text }) => text).join(", ")}${consoleLine}
  data      ${resolve(config.dataDirectory)}
  try       ${client}${endpoints} put greeting hello
            ${client}${endpoints} get greeting
  stop      Ctrl-C, or kill ${process.pid}; the data is kept

`;
}

/** Returns the command with which the user can run etcdctl in another terminal. */
export function clientCommand(environment: NodeJS.ProcessEnv, program: string): string {
  if (environment["npm_command"] === "exec") return "npx quorate ctl";
  // npm puts folders of its own into the path, which another terminal does not have.
  const folders = (environment["PATH"] ?? "").split(delimiter);
  const isOwn = (folder: string): boolean => folder.includes("node_modules");
  if (folders.some((folder) => !isOwn(folder) && existsSync(join(folder, "etcdctl")))) {
    return "etcdctl";
  }
  const path = relative(process.cwd(), join(program, "../../bin/etcdctl"));
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", String.raw`'\''`)}'`;
}
