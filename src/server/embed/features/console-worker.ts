// The thread of a member's console. It posts the console's URL once it listens.
import { parentPort, workerData } from "node:worker_threads";
import type { LoopbackAddress } from "../../../base/index.ts";
import { type ConsoleOptions, startConsole } from "../../../console/server/index.ts";
import { nodeClock } from "../../../io/host/node/index.ts";

const { endpoint, address, ...options } = workerData as ConsoleOptions & {
  endpoint: string;
  address?: LoopbackAddress;
};
const login = { username: "", password: "", token: "" };
const access = { endpoints: [endpoint], tls: undefined, login, commandTimeoutMs: 10_000 };

void startConsole(access, nodeClock, address, options).then(({ url }) =>
  parentPort!.postMessage(url),
);
