// Unlike Node's spawn, this finds Windows's .cmd files, such as npm.
import spawn from "cross-spawn";
import { constants } from "node:os";
import { parseArgs } from "node:util";
import { startTestCluster } from "../test-cluster.ts";
import { startTestEtcd } from "../test-etcd.ts";
import { openControl, type Target } from "./control.ts";

export const testServerHelp = `Starts an etcd in memory on a free port, runs COMMAND, and ends with its code.
Without a command it runs until Ctrl-C.

  --members N   A cluster of so many members; 1 by default.

COMMAND finds the server in its environment:

  ETCDCTL_ENDPOINTS, ETCD_ENDPOINTS        127.0.0.1:PORT, one for each member
  ETCD_ADDR                                127.0.0.1:PORT of the first
  ETCD_ENDPOINT, TEST_ETCD_HTTP_URL,
  PYTHON_ETCD_HTTP_URL                     http://127.0.0.1:PORT of the first
  QUORATE_TEST_URL                         where time and faults are asked for:

  curl -X POST "$QUORATE_TEST_URL/advance?seconds=11"      leases end
  …/reset  …/compact  …/restart  …/fill  …/make-room  …/fail?next=Put&message=leader%20changed
  …/stop?member=0  …/start?member=0  …/partition?groups=0|1,2  …/heal
`;

const membersMax = 9;

/** Under the names that harnesses of several languages look for. */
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

interface Asked {
  readonly members: number;
  readonly command: readonly string[];
}

function read(argv: readonly string[]): Asked {
  const end = argv.indexOf("--");
  const own = end < 0 ? argv : argv.slice(0, end);
  const { values, positionals } = parseArgs({
    args: [...own],
    options: { members: { type: "string", default: "1" } },
    allowPositionals: true,
  });
  const members = Number(values.members);
  if (!Number.isInteger(members) || members < 1 || members > membersMax) {
    throw new Error(`--members takes a number from 1 to ${membersMax}`);
  }
  return { members, command: end < 0 ? positionals : argv.slice(end + 1) };
}

/** Answers with the command's exit code. */
export async function runTestServer(argv: readonly string[]): Promise<number> {
  let asked: Asked;
  try {
    asked = read(argv);
  } catch (error) {
    process.stderr.write(`quorate test-server: ${(error as Error).message}\n`);
    return 2;
  }
  const { members, command } = asked;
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

/** Signals that reach us are the command's: it ends, and we with it. */
function run(command: readonly string[], variables: Record<string, string>): Promise<number> {
  const [program = "", ...args] = command;
  const child = spawn(program, args, { stdio: "inherit", env: { ...process.env, ...variables } });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => child.kill(signal));
  }
  return new Promise((resolve) => {
    child.once("error", (error: NodeJS.ErrnoException) => {
      process.stderr.write(`quorate test-server: ${program}: ${error.message}\n`);
      // The shell's exit codes for "not found" and "not executable".
      resolve(error.code === "ENOENT" ? 127 : 126);
    });
    child.once("exit", (code, signal) => {
      resolve(code ?? 128 + constants.signals[signal ?? "SIGTERM"]);
    });
  });
}
