// The HTTP API with which a test controls its server, as in `curl -X POST
// "$QUORATE_TEST_URL/advance?seconds=11"`.
import { errorText } from "../../base/index.ts";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type Duration, units } from "../duration.ts";
import type { TestCluster } from "../test-cluster.ts";
import type { TestEtcd } from "../test-etcd.ts";

export type Target = TestEtcd | TestCluster;

/** An invalid control request. Its message goes to the caller. */
class BadRequest extends Error {}

type Query = URLSearchParams;
type Action = (target: Target, query: Query) => Promise<void> | void;

function durationOf(query: Query): Duration {
  const given = units.filter((unit) => query.has(unit));
  const duration = Object.fromEntries(given.map((unit) => [unit, Number(query.get(unit))]));
  const isSound = Object.values(duration).every((value) => value >= 0 && value < 1e9);
  if (given.length === 0 || !isSound)
    throw new BadRequest(`specify a duration: ?${units.join("=, ?")}=`);
  return duration;
}

function clusterOf(target: Target): TestCluster {
  if ("partition" in target) return target;
  throw new BadRequest("this action requires a cluster: start the test server with --members 3");
}

function memberOf(query: Query): number {
  const member = Number(query.get("member") ?? "");
  if (!query.has("member") || !Number.isInteger(member))
    throw new BadRequest("specify a member, such as ?member=0");
  return member;
}

/** `0|1,2`: member 0 by itself, 1 and 2 together. */
const groupsOf = (query: Query): number[][] =>
  (query.get("groups") ?? "").split("|").map((group) => group.split(",").map(Number));

const actions: Readonly<Record<string, Action>> = {
  "/advance": (target, query) => target.advance(durationOf(query)),
  "/compact": (target) => target.compact(),
  "/reset": (target) => target.reset(),
  "/fail": (target, query) => {
    const [next, message] = [query.get("next"), query.get("message")];
    if (next === null || message === null)
      throw new BadRequest("specify a method and an error, such as ?next=Put&message=…");
    target.fail({ [`next${next}`]: message });
  },
  "/fill": (target) => single(target).fill(),
  "/make-room": (target) => single(target).makeRoom(),
  "/restart": (target, query) =>
    "partition" in target ? target.restart(memberOf(query)) : target.restart(),
  "/stop": (target, query) =>
    "partition" in target ? target.stop(memberOf(query)) : target.stop(),
  "/start": (target, query) =>
    "partition" in target ? target.start(memberOf(query)) : target.start(),
  "/kill": (target, query) => clusterOf(target).kill(memberOf(query)),
  "/partition": (target, query) => clusterOf(target).partition(...groupsOf(query)),
  "/heal": (target) => clusterOf(target).heal(),
};

function single(target: Target): TestEtcd {
  if ("fill" in target) return target;
  throw new BadRequest("this action requires a single-member test server");
}

async function answer(target: Target, method: string, url: string): Promise<[number, string]> {
  const { pathname, searchParams } = new URL(url, "http://localhost");
  const action = actions[pathname];
  if (action === undefined)
    return [404, `unknown action: use one of ${Object.keys(actions).join(" ")}`];
  if (method !== "POST") return [405, "method not allowed: use POST"];
  try {
    await action(target, searchParams);
    return [200, "ok"];
  } catch (error) {
    const isTheirs = error instanceof BadRequest || error instanceof RangeError;
    return [isTheirs ? 400 : 500, errorText(error)];
  }
}

/** Listens on a free port of the loopback. */
export async function openControl(
  target: Target,
): Promise<{ readonly url: string; close(): void }> {
  const server: Server = createServer((request, response) => {
    // Reject browsers, so that a web page that the developer has open cannot control the server.
    if (request.headers.origin !== undefined) return void response.writeHead(403).end();
    void answer(target, request.method ?? "", request.url ?? "/").then(([status, text]) => {
      response.writeHead(status, { "content-type": "text/plain" }).end(`${text}\n`);
    });
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
