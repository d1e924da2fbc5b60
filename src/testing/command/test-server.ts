// Unlike Node's spawn, this finds Windows's .cmd files, such as npm.
import spawn from "cross-spawn";
import { existsSync } from "node:fs";
import { constants } from "node:os";
import { delimiter, join } from "node:path";
import { startTestCluster } from "../test-cluster.ts";
import { startTestEtcd } from "../test-etcd.ts";
import { openControl, type Target } from "./control.ts";
import { childEnvironment } from "../../io/command-line/index.ts";
import { logPipe } from "../../io/host/node/index.ts";

const membersMax = 9;

/** Returns the endpoints under the variable names that test tools of several languages read. */
function variablesOf(endpoints: readonly string[], controlUrl: string): Record<string, string> {
  const addresses = endpoints.map((endpoint) => endpoint.replace("http://", ""));
  const [first = ""] = endpoints;
  return {
    ETCDCTL_ENDPOINTS: addresses.join(),
    ETCD_ENDPOINTS: addresses.join(),
    ETCD_ADDR: addresses[0] ?? "",
    ETCD_ENDPOINT: first,
    TEST_ETCD_HTTP_URL: first,
    PYTHON_ETCD_HTTP_URL: first,
    QUORATE_TEST_URL: controlUrl,
  };
}

interface TestServerOptions {
  /** The flag's text, not yet parsed. */
  readonly members: string;
  readonly command: readonly string[];
}

/** Returns the command's exit code, or 2 for a wrong number of members. */
export async function runTestServer({ command, ...options }: TestServerOptions): Promise<number> {
  const members = Number(options.members);
  if (!Number.isInteger(members) || members < 1 || members > membersMax) {
    process.stderr.write(
      `quorate test-server: --members must be a number from 1 to ${membersMax}\n`,
    );
    return 2;
  }
  const target: Target = await (members === 1 ? startTestEtcd() : startTestCluster(members));
  const control = await openControl(target);
  try {
    const variables = variablesOf(target.endpoints, control.url);
    if (command.length > 0) return await run(command, variables);
    for (const [name, value] of Object.entries(variables)) {
      process.stdout.write(`export ${name}=${value}\n`);
    }
    return await interrupted();
  } finally {
    control.close();
    await target.close();
  }
}

const interrupted = (): Promise<number> =>
  new Promise((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => resolve(0));
  });

/** execvp(3) reports EACCES for a missing program, too, if it may not search a folder of PATH. */
const isMissingFromPath = (program: string): boolean =>
  !program.includes("/") &&
  !(process.env["PATH"] ?? "").split(delimiter).some((folder) => existsSync(join(folder, program)));

/** Runs the command and forwards signals to it. This process exits when the command does. */
function run(command: readonly string[], variables: Record<string, string>): Promise<number> {
  const [program = "", ...args] = command;
  const child = spawn(program, args, {
    stdio: "inherit",
    env: { ...childEnvironment(process.env), ...variables },
  });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => child.kill(signal));
  }
  return new Promise((resolve) => {
    child.once("error", (error: NodeJS.ErrnoException) => {
      const isMissing = error.code === "ENOENT" || isMissingFromPath(program);
      const why = isMissing ? "command not found" : error.message;
      logPipe("stderr").write(`quorate test-server: ${program}: ${why}\n`);
      // The shell's exit codes for "not found" and "not executable".
      resolve(isMissing ? 127 : 126);
    });
    child.once("exit", (code, signal) => {
      resolve(code ?? 128 + constants.signals[signal ?? "SIGTERM"]);
    });
  });
}
