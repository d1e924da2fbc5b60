// One member with mutual TLS under a real kube-apiserver and controller manager, which micromamba installs.
//   npm run bench -- control-plane [--pairs 3] [--pods 1000]
// A deployment is created, rolled out twice and deleted. No scheduler or kubelet runs: the bench marks
// the pods as running, and renews the leases of the nodes.
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { Kind } from "../../test/e2e/server-process.ts";
import { ApiServer } from "../../test/long/clients/kubernetes/api-server.ts";
import { startControllers } from "../../test/long/clients/kubernetes/controllers.ts";
import { condaProgram } from "../../test/long/conda.ts";
import { type Figures, sideBySide } from "../side-by-side.ts";
import { startMembers } from "./run.ts";

const { values: options } = parseArgs({
  options: { pairs: { type: "string", default: "3" }, pods: { type: "string", default: "1000" } },
});
const podCount = Number(options.pods);
const nodeCount = 100;
const renewalMs = 10_000;
const restMs = 10_000;
const MiB = 1024 * 1024;

const deployments = "/apis/apps/v1/namespaces/default/deployments";
const pods = "/api/v1/namespaces/default/pods";
const leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";

function installed(name: "kube-apiserver" | "kube-controller-manager"): string {
  const path = condaProgram(name);
  if (path === undefined) throw new Error(`micromamba did not install ${name}`);
  return path;
}

async function write(api: ApiServer, method: string, path: string, body?: object): Promise<void> {
  const type = method === "PATCH" ? "application/merge-patch+json" : undefined;
  const { status, object } = await api.call(method, path, body, type);
  if (status >= 300) throw new Error(`${method} ${path}: ${status} ${object.reason}`);
}

/** Renews each node's lease as often as a kubelet does, until `isOver`. */
async function renewLeases(api: ApiServer, isOver: () => boolean): Promise<void> {
  for (let at = 0; !isOver(); at++) {
    const name = `node-${at % nodeCount}`;
    const spec = { renewTime: new Date().toISOString().replace("Z", "000Z") };
    if (at < nodeCount) await write(api, "POST", leases, { metadata: { name }, spec });
    else await write(api, "PATCH", `${leases}/${name}`, { spec });
    await pause(renewalMs / nodeCount);
  }
}

/** Waits until exactly `count` pods have these labels, and returns their names. */
async function podsWith(api: ApiServer, labels: string, count: number): Promise<string[]> {
  let names: string[] = [];
  await api.until(`${count} pods with ${labels}`, async () => {
    await pause(1000);
    // Version 0 is answered from the API server's cache, so waiting costs the member nothing.
    const { object } = await api.call("GET", `${pods}?resourceVersion=0&labelSelector=${labels}`);
    names = object.items!.map(({ metadata }) => metadata.name);
    return names.length === count;
  });
  return names;
}

async function rollOut(api: ApiServer): Promise<void> {
  const strategy = { rollingUpdate: { maxSurge: "100%", maxUnavailable: "100%" } };
  const selector = { matchLabels: { app: "web" } };
  for (const version of ["1", "2", "3"]) {
    const template = {
      metadata: { labels: { app: "web", version } },
      spec: { containers: [{ name: "web", image: `web:${version}` }] },
    };
    const spec = { replicas: podCount, selector, strategy, template };
    if (version === "1") await write(api, "POST", deployments, { metadata: { name: "web" }, spec });
    else await write(api, "PATCH", `${deployments}/web`, { spec });
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    for (const name of await podsWith(api, `version=${version}`, podCount)) {
      await write(api, "PATCH", `${pods}/${name}/status`, { status });
    }
  }
  await write(api, "DELETE", `${deployments}/web`);
  await podsWith(api, "app=web", 0);
}

async function sample(kind: Kind): Promise<Figures> {
  await using members = await startMembers(kind, { count: 1, hasPeerTls: false });
  const flags = [...members.apiServerFlags, "--etcd-compaction-interval=5m"];
  await using api = await ApiServer.start(installed("kube-apiserver"), "", flags);
  await using _controllers = startControllers(installed("kube-controller-manager"), api, [
    "--kube-api-qps=200",
    "--kube-api-burst=200",
  ]);
  const member = members.cluster.members[0]!;
  let isOver = false;
  const scenario = rollOut(api).then(async () => {
    const busy = member.usage();
    await pause(restMs);
    return busy;
  });
  const [busy] = await Promise.all([
    scenario.finally(() => (isOver = true)),
    renewLeases(api, () => isOver),
  ]);
  const { cpuMilliseconds, residentPeakBytes, writtenBytes } = member.usage();
  return {
    "CPU s": cpuMilliseconds / 1000,
    "CPU ms a second at rest": (cpuMilliseconds - busy.cpuMilliseconds) / (restMs / 1000),
    "peak MiB": residentPeakBytes / MiB,
    "MiB written": writtenBytes / MiB,
  };
}

const goals = { "CPU s": { atMost: 0.5 }, "peak MiB": { atMost: 1 }, "MiB written": { atMost: 1 } };
await sideBySide({
  name: "control-plane",
  rows: [{ name: `${podCount} pods`, sample, goals }],
  pairs: Number(options.pairs),
  about: ["The member's use, from its start."],
  writesResults: true,
});
