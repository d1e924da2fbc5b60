// Runs a name server and a member that uses --discovery-srv. Prints the services queried and the members
// found. discovery-dns.test.ts runs this in a network namespace.
import { spawn } from "node:child_process";
import { member, serveNames } from "./name-server.ts";

const [, , program = "", domain = "", service = "", dataDirectory = ""] = process.argv;
const peerPort = 2380;

const asked = await serveNames(service, peerPort);
const etcd = spawn(program, [
  "--name=a",
  `--data-dir=${dataDirectory}`,
  `--discovery-srv=${domain}`,
  `--initial-advertise-peer-urls=http://${member}:${peerPort}`,
  "--listen-peer-urls=http://127.0.0.1:2380",
  "--listen-client-urls=http://127.0.0.1:2379",
  "--advertise-client-urls=http://127.0.0.1:2379",
]);
let log = "";
etcd.stderr.on("data", (chunk: Buffer) => {
  log += chunk.toString();
  if (log.includes("ready to serve client requests")) etcd.kill("SIGKILL");
});
etcd.once("close", () => {
  const nodes = [...log.matchAll(/"node":"([^"]*)"/g)].map(([, node]) => node);
  const isReady = log.includes("ready to serve client requests");
  process.stdout.write(
    JSON.stringify({ asked, nodes, isReady, end: isReady ? "" : log.slice(-900) }),
  );
});
