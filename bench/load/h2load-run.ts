// Runs a row of h2load. Both servers start once for the row, warm up, and are then loaded in turn.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import {
  encodePutRequest,
  encodeRangeRequest,
  makePutRequest,
  makeRangeRequest,
} from "../../src/core/proto/index.ts";
import { type Kind, ServerProcess } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { quantile } from "../report.ts";
import { workFolder } from "../results.ts";
import { fillForGet } from "./benchmark-rows.ts";
import { type H2loadRow, usualValueBytes } from "./h2load-rows.ts";
import { grpcArgs, grpcFrame, h2load, succeededCalls } from "./h2load.ts";
import { enableAuth, withTls } from "./operator-rows.ts";
import { alternated, costOf, type Plan, type Sample, type Samples } from "./sample.ts";
import { startSecondClient } from "./second-client.ts";

const usesTls = ({ by }: H2loadRow): boolean => by?.startsWith("TLS") === true;
/** Handshakes would take most of a short run over TLS. */
const runSeconds = (row: H2loadRow): number => (usesTls(row) ? 5 : 2.5);
/** The warm-up lasts as long as this many runs. V8 compiles for the first seconds of a load. */
const warmUpRuns = 2;
const key = Buffer.from("bench/0000000500");
const flags = [`--quota-backend-bytes=${8 * 2 ** 30}`, "--bcrypt-cost=4"];

interface Servers {
  readonly members: readonly ServerProcess[];
  /** The member that takes the load, and its URL. */
  readonly loaded: ServerProcess;
  readonly url: string;
  /** Where it serves its metrics, if not on its client port. */
  readonly httpUrl?: string | undefined;
}

type Target = Servers & { readonly row: H2loadRow; readonly args: readonly string[] };
type Latencies = Pick<Sample, "p50Milliseconds" | "p99Milliseconds" | "p999Milliseconds">;

async function start(row: H2loadRow, kind: Kind, owner: AsyncDisposableStack): Promise<Servers> {
  const parent = workFolder();
  if (row.at === undefined) {
    const tls = usesTls(row) ? owner.adopt(await withTls(), (one) => one.end()) : undefined;
    const hasHttpPort = row.by === "TLS";
    const flagsAt = (plainUrl: string): string[] =>
      (tls?.flags(plainUrl) ?? []).filter(
        (flag) => hasHttpPort || !flag.startsWith("--listen-client-http-urls"),
      );
    const loaded = owner.use(await ServerProcess.start({ kind, parent, flags, flagsAt }));
    const url = tls?.endpoint ?? `http://${loaded.endpoint}`;
    return { members: [loaded], loaded, url, httpUrl: hasHttpPort ? tls?.httpUrl : undefined };
  }
  const parents = [parent, parent, parent];
  const cluster = owner.use(await TestCluster.start([kind, kind, kind], { parents, flags }));
  const leader = await cluster.leader();
  const loaded = row.at === "leader" ? leader : cluster.members.find((one) => one !== leader)!;
  return { members: cluster.members, loaded, url: `http://${loaded.endpoint}` };
}

function requestOf({
  request,
  by,
  valueBytes = usualValueBytes,
}: H2loadRow): [path: string, body: Uint8Array | string] {
  if (by === "JSON") return ["/v3/kv/range", JSON.stringify({ key: key.toString("base64") })];
  if (request === "put") {
    const value = Buffer.alloc(valueBytes, "v");
    return ["/etcdserverpb.KV/Put", grpcFrame(encodePutRequest(makePutRequest({ key, value })))];
  }
  const range = makeRangeRequest({ key, serializable: request === "serializable get" });
  return ["/etcdserverpb.KV/Range", grpcFrame(encodeRangeRequest(range))];
}

async function logIn({ url }: Servers): Promise<string> {
  const body = JSON.stringify({ name: "load", password: "word" });
  const answer = await fetch(`${url}/v3/auth/authenticate`, { method: "POST", body });
  return ((await answer.json()) as { token: string }).token;
}

async function prepare(row: H2loadRow, servers: Servers): Promise<Target> {
  await (row.by === "token" ? enableAuth : fillForGet)(servers.loaded);
  const [path, body] = requestOf(row);
  const file = `${servers.loaded.dataDirectory}.request`;
  writeFileSync(file, body);
  const args = [`-c${row.clients[0]}`, `-m${row.clients[1]}`, `--data=${file}`, servers.url + path];
  args.push(...(row.by === "JSON" ? ["--h1"] : grpcArgs));
  if (row.by === "token") args.push("-H", `token: ${await logIn(servers)}`);
  return { ...servers, row, args };
}

const callsOf = async (url: string): Promise<number> =>
  succeededCalls(await (await fetch(`${url}/metrics`)).text());

/** One run. Throws unless the server counted a success for each request and each get found its value. */
async function measure(
  { row, args, members, loaded, httpUrl = `http://${loaded.endpoint}` }: Target,
  requests: number,
): Promise<Sample> {
  const logFile = `${loaded.dataDirectory}.latencies`;
  const earlier = await callsOf(httpUrl);
  const before = members.map((member) => member.usage());
  const { answers, bodyBytes, requestsPerSecond } = await h2load([
    `-n${requests}`,
    `--log-file=${logFile}`,
    ...args,
  ]).catch((error: Error) => {
    throw new Error(`${loaded.kind}: ${error.message}`);
  });
  const after = members.map((member) => member.usage());
  const succeeded = (await callsOf(httpUrl)) - earlier;
  if (succeeded !== requests)
    throw new Error(`${loaded.kind}: ${succeeded} of ${requests} requests succeeded`);
  if (row.request !== "put" && bodyBytes < answers * usualValueBytes) {
    throw new Error(`${loaded.kind}: the answers are too short to hold the value`);
  }
  return {
    requestsPerSecond,
    seconds: requests / requestsPerSecond,
    ...takeLatencies(logFile),
    ...costOf(before, after, succeeded),
  };
}

/** Removes the file, because h2load would append the next run to it. */
function takeLatencies(file: string): Latencies {
  const lines = readFileSync(file, "latin1").trimEnd().split("\n");
  rmSync(file);
  const times = lines.map((line) => Number(line.slice(line.lastIndexOf("\t"))) / 1000);
  return {
    p50Milliseconds: quantile(times, 0.5),
    p99Milliseconds: quantile(times, 0.99),
    p999Milliseconds: quantile(times, 0.999),
  };
}

/** Warms the server up with ever longer runs. Returns how many requests take about `seconds`. */
async function warmUp(target: Target, seconds: number): Promise<number> {
  const [connections, streams] = target.row.clients;
  const fewest = Math.max(200, 2 * connections * streams);
  for (let requests = fewest, spent = 0; ;) {
    const run = await measure(target, requests);
    const fitting = Math.max(fewest, Math.ceil(run.requestsPerSecond * seconds));
    spent += run.seconds;
    if (requests > fewest && spent > warmUpRuns * seconds) return fitting;
    requests = Math.max(requests + 1, Math.ceil(fitting / 2));
  }
}

export async function compareByH2load(row: H2loadRow, plan: Plan): Promise<Samples> {
  await using owner = new AsyncDisposableStack();
  const warmed = async (kind: Kind): Promise<[Target, requests: number]> => {
    const target = await prepare(row, await start(row, kind, owner));
    owner.use(await startSecondClient(target.loaded.endpoint));
    return [target, await warmUp(target, runSeconds(row) * plan.scale)];
  };
  const [theirs, ours] = [await warmed("etcd"), await warmed(plan.subject)];
  return await alternated(
    plan.pairs,
    () => measure(...theirs),
    () => measure(...ours),
  );
}
