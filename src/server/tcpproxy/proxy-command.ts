// What `etcd gateway` and `etcd grpc-proxy` share: the `start` command, its log and its exit codes.
import { type Call, type FlagSet, type FlagSpec, runProgram } from "../../io/command-line/index.ts";
import { type Log, redactArguments } from "../../io/host/index.ts";
import { failureText, logCrashes, nodeLog, notifyReady } from "../../io/host/node/index.ts";

interface ProxyCommand {
  readonly name: string;
  readonly short: string;
  readonly flags: readonly FlagSpec[];
  /** Resolves when the proxy listens. */
  readonly start: (given: FlagSet, log: Log) => Promise<void>;
}

/** `argv` are the arguments after the proxy's name. */
export async function runProxyCommand(argv: readonly string[], proxy: ProxyCommand): Promise<void> {
  const { name, short, flags } = proxy;
  const run = async ({ flags: given, err }: Call): Promise<void> => {
    const level = given.get("debug")?.value === true ? "debug" : "info";
    const log = nodeLog({ level, format: "json", outputs: ["stderr"] });
    logCrashes(log);
    log.info("Running: ", { args: [process.argv[1] ?? "etcd", name, ...redactArguments(argv)] });
    try {
      await proxy.start(given, log);
      notifyReady(log);
    } catch (error) {
      err(`${failureText(error)}\n`);
      // A listener or a watch that was opened before the failure would keep the process alive.
      process.exit(1);
    }
  };
  const command = { use: name, short: "", commands: [{ use: "start", short, flags, run }] };
  const program = { use: "etcd", short: "", commands: [command] };
  process.exitCode = await runProgram(program, [name, ...argv], {
    out: (text) => void process.stdout.write(text),
    err: (text) => void process.stderr.write(text),
    environment: process.env,
  });
}
