// TLS clients often choose HTTP/2 for plain requests. Compares the gateway, probes and metrics over HTTP/2
// with etcd's, on the client, HTTP and metrics ports.
import assert from "node:assert/strict";
import { type ClientHttp2Session, connect } from "node:http2";
import { get } from "node:https";
import { after, before, test } from "node:test";
import { connect as connectTls } from "node:tls";
import {
  type TestCertificates,
  makeTestCertificates,
} from "../integration/tls/test-certificates.ts";
import { CertificateFolder } from "../integration/tls/certificates.ts";
import { bothKinds, freePorts, type Kind, ServerProcess } from "./server-process.ts";

const folder = new CertificateFolder();
let certs: TestCertificates;
before(async () => {
  certs = await makeTestCertificates(folder);
});
after(() => folder[Symbol.dispose]());

interface Ports {
  readonly client: number;
  readonly http: number;
  readonly metrics: number;
  readonly clear: number;
}

/** With a separate HTTP port, the client port serves only gRPC. */
async function start(
  kind: Kind,
  isSplit: boolean,
): Promise<Ports & { readonly member: ServerProcess }> {
  const [client = 0, http = 0, metrics = 0, clear = 0] = await freePorts(4);
  const url = `https://127.0.0.1:${client}`;
  const flags = [
    `--listen-client-urls=${url},http://127.0.0.1:${clear}`,
    `--advertise-client-urls=${url}`,
    `--listen-metrics-urls=https://127.0.0.1:${metrics}`,
    `--cert-file=${certs.server.certFile}`,
    `--key-file=${certs.server.keyFile}`,
  ];
  if (isSplit) flags.push(`--listen-client-http-urls=https://127.0.0.1:${http}`);
  return { client, http, metrics, clear, member: await ServerProcess.start({ kind, flags }) };
}

const open = (port: number, scheme = "https"): ClientHttp2Session => {
  const session = connect(`${scheme}://127.0.0.1:${port}`, { ca: certs.ca.cert });
  session.on("error", () => {});
  return session;
};

interface Answer {
  readonly fields: Readonly<Record<string, unknown>>;
  readonly body: string;
}

function ask(
  session: ClientHttp2Session,
  path: string,
  body?: string,
  more: Readonly<Record<string, string>> = {},
): Promise<Answer> {
  return new Promise((resolve) => {
    const method = body === undefined ? "GET" : "POST";
    const stream = session.request({ ":path": path, ":method": method, ...more });
    let fields: Record<string, unknown> = {};
    let text = "";
    stream.setEncoding("utf8");
    stream.on("response", (head) => (fields = { ...head }));
    stream.on("data", (part: string) => (text += part));
    stream.on("error", (error) => (text += error.message));
    stream.on("close", () => resolve({ fields, body: text }));
    stream.end(body);
  });
}

/**
 * etcd's gateway calls whichever client listener Go's map yields first (pickGRPCGatewayServeContext).
 * Only the TLS listener adds these fields, so with two listeners they come by chance.
 */
const unstableHeaders = /^grpc-metadata-(access-control-|trailer$)/;

/** Removes ids, the spaces that vary by build, and a version that may be undecided. */
function comparable({ fields, body }: Answer): unknown {
  const { date: _date, "content-length": length, ...rest } = fields;
  const plain = body.replaceAll(/_id":"\d+"/g, "").replaceAll(/,\s+/g, ",");
  const steady = Object.fromEntries(
    Object.entries(rest).filter(([name]) => !unstableHeaders.test(name)),
  );
  return [steady, length === undefined, /etcdcluster/.test(body) ? "versions" : plain];
}

type Row = readonly [
  port: keyof Ports,
  path: string,
  body?: string | undefined,
  more?: Record<string, string>,
];
const call = { "content-type": "application/grpc", te: "trailers" };
const rows: readonly Row[] = [
  ["client", "/health"],
  ["client", "/version"],
  ["client", "/v3/kv/range", '{"key":"YQ=="}'],
  ["client", "/v3/kv/range", '{"key":'],
  ["client", "/nothing"],
  ["client", "//a"],
  ["client", "/x", undefined, { ":method": "OPTIONS" }],
  ["client", "/etcdserverpb.KV/Range", "{}", { "content-type": "application/json" }],
  ["metrics", "/health"],
  ["metrics", "/version"],
  ["clear", "/health"],
];
const splitRows: readonly Row[] = [
  ["client", "/health"],
  ["http", "/health"],
  ["http", "/v3/kv/range", '{"key":"YQ=="}', call],
];

test("over HTTP/2 every port answers as etcd's", async () => {
  for (const [isSplit, some] of [
    [false, rows],
    [true, splitRows],
  ] as const) {
    const outcomes: unknown[][] = [];
    for (const kind of ["etcd", "quorate"] as const) {
      const { member, ...ports } = await start(kind, isSplit);
      await using _member = member;
      const answers: unknown[] = [];
      for (const [port, path, body, more] of some) {
        const session = open(ports[port], port === "clear" ? "http" : "https");
        answers.push([port, path, comparable(await ask(session, path, body, more))]);
        session.destroy();
      }
      outcomes.push(answers);
    }
    assert.deepEqual(outcomes[1], outcomes[0]);
  }
});

test("one connection carries calls, large requests and answers, and a watch, side by side", async () => {
  const { client, member } = await start("quorate", false);
  await using _member = member;
  const session = open(client);
  const watch = session.request({ ":method": "POST", ":path": "/v3/watch" });
  watch.setEncoding("utf8");
  watch.write('{"create_request":{"key":"YQ==","range_end":"eg=="}}');
  const lines = watch[Symbol.asyncIterator]() as AsyncIterator<string>;
  assert.match(String((await lines.next()).value), /"created":true/);
  const value = Buffer.alloc(900_000, "v").toString("base64");
  const put = await ask(session, "/v3/kv/put", JSON.stringify({ key: "YQ==", value }));
  assert.equal(put.fields[":status"], 200, put.body);
  const range = await ask(session, "/v3/kv/range", '{"key":"YQ=="}');
  assert.equal((JSON.parse(range.body) as { kvs: { value: string }[] }).kvs[0]!.value, value);
  const grpc = await ask(session, "/etcdserverpb.KV/Range", "\0\0\0\0\0", call);
  assert.deepEqual([grpc.fields[":status"], grpc.fields["grpc-status"]], [200, "3"]);
  let seen = "";
  while (!seen.includes("}}\n")) seen += String((await lines.next()).value);
  assert.ok(seen.includes(value), "the event is whole");
  // Closing the request ends the watch, and the metric drops.
  watch.close();
  const isGone = async (): Promise<boolean> =>
    /^etcd_debugging_mvcc_watcher_total 0$/m.test((await ask(session, "/metrics")).body);
  while (!(await isGone()));
  session.destroy();
});

test("a client that offers both protocols gets HTTP/2, and one with HTTP/1.1 alone gets that", async () => {
  const { client, metrics, member } = await start("quorate", false);
  await using _member = member;
  const chosen = (port: number, offered: string[]): Promise<string | false | null> =>
    new Promise((resolve, reject) => {
      const options = { port, host: "127.0.0.1", ca: certs.ca.cert, ALPNProtocols: offered };
      const socket = connectTls(options, () => {
        resolve(socket.alpnProtocol);
        socket.destroy();
      });
      socket.on("error", reject);
    });
  for (const port of [client, metrics]) {
    assert.equal(await chosen(port, ["http/1.1", "h2"]), "h2");
    assert.equal(await chosen(port, ["h2", "http/1.1"]), "h2");
    assert.equal(await chosen(port, ["http/1.1"]), "http/1.1");
  }
  const status = await new Promise((resolve) => {
    get(`https://127.0.0.1:${client}/health`, { ca: certs.ca.cert, agent: false }, (answer) => {
      answer.resume();
      resolve(answer.statusCode);
    });
  });
  assert.equal(status, 200);
});

/** Pings repeatedly, and reports whether the server disconnects the client for it. */
async function ping(session: ClientHttp2Session, count: number): Promise<string> {
  const refusal = new Promise<string>((resolve) => {
    session.on("goaway", (code) => resolve(`goaway ${code}`));
  });
  const allAnswered = new Promise<string>((resolve) => {
    const next = (left: number): void => {
      if (left === 0) return resolve("stays");
      if (!session.destroyed) session.ping((error) => error === null && next(left - 1));
    };
    session.once("connect", () => next(count));
  });
  const outcomes = await Promise.race([refusal, allAnswered]);
  session.destroy();
  return outcomes;
}

test("as in etcd, frequent pings disconnect a client only without TLS", async () => {
  for (const kind of bothKinds) {
    const { client, clear, member } = await start(kind, false);
    await using _member = member;
    assert.equal(await ping(open(client), 50), "stays", kind);
    assert.equal(await ping(open(clear, "http"), 50), "goaway 11", kind);
  }
});
