import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { type AddressInfo, connect, type Socket } from "node:net";
import { test, type TestContext } from "node:test";
import { connect as connectTls } from "node:tls";
import { serverIdentity, serverTls } from "./http.fixture.ts";
import { Mux, type MuxOptions } from "./mux.ts";
import { PlainAnswer } from "./plain-answer.ts";
import { plainHeadOf } from "./plain-head.ts";

const post = (path: string, body: string, more = ""): string =>
  `POST ${path} HTTP/1.1\r\nHost: here\r\n${more}Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;

interface Line {
  readonly socket: Socket;
  /** Emits `held` with the response and the server's socket of a request for /hold. */
  readonly events: EventEmitter;
  /** Sends text, and returns what arrives up to and including `end`. */
  ask(text: string, end: string): Promise<string>;
}

/** A connection to a server that echoes bodies, and says whether the plain path or Node's did. */
async function open(context: TestContext, options: MuxOptions = {}): Promise<Line> {
  const events = new EventEmitter();
  const mux = new Mux({
    ...options,
    onPlain: ({ url, socket }, body, done) => {
      if (url === "/declined") return undefined;
      const answer = new PlainAnswer(socket, ["A", "1"], done);
      if (url === "/hold") events.emit("held", answer, socket);
      else answer.answer(200, ["B", "2"], `<ours ${Buffer.from(body).toString()}>`);
      return answer;
    },
    onHttp1: (request, response) => {
      const pieces: Buffer[] = [];
      request.on("data", (piece: Buffer) => pieces.push(piece));
      request.on("end", () => {
        const body = Buffer.from(`<node ${Buffer.concat(pieces).toString()}>`);
        response.writeHead(200, ["A", "1", "B", "2", "Content-Length", `${body.length}`]).end(body);
      });
    },
  });
  const host = "127.0.0.1";
  const { port } = (await mux.listen({ host, port: 0 })) as AddressInfo;
  const socket = options.tls
    ? connectTls({ host, port, rejectUnauthorized: false })
    : connect({ host, port });
  context.after(() => (socket.destroy(), mux.close()));
  let heard = "";
  socket.setEncoding("utf8").on("data", (text: string) => (heard += text));
  const ask = async (text: string, end: string): Promise<string> => {
    socket.write(text);
    while (!heard.includes(end)) await once(socket, "data");
    const answer = heard;
    heard = "";
    return answer;
  };
  return { socket, events, ask };
}

async function hold({ socket, events }: Line): Promise<[PlainAnswer, Socket]> {
  socket.write(post("/hold", ""));
  return (await once(events, "held")) as [PlainAnswer, Socket];
}

const bodiesOf = (text: string): string[] => text.match(/<.*?>/g) ?? [];

for (const kind of ["in clear", "with TLS"]) {
  const line = async (context: TestContext): Promise<Line> =>
    open(context, kind === "in clear" ? {} : { tls: await serverTls(context, serverIdentity) });

  test(`${kind}, a plain response has the bytes of Node's server, which then takes over`, async (context) => {
    const client = await line(context);
    const ours = await client.ask(post("/echo", "é"), ">");
    assert.match(await client.ask(post("/echo", "ü"), ">"), /<ours ü>$/);
    const nodes = await client.ask(post("/declined", "é"), ">");
    const undated = (text: string): string => text.replace(/Date: .* GMT/, "Date");
    assert.equal(undated(ours), undated(nodes).replace("<node", "<ours"));
    assert.match(await client.ask(post("/echo", "c"), ">"), /<node c>$/);
  });

  test(`${kind}, a body may follow its head, and one in many pieces goes to Node whole`, async (context) => {
    const client = await line(context);
    const [answer, served] = await hold(client);
    answer.answer(200, [], "");
    for (const [body, server] of [
      ["ab", "ours"],
      ["abcdefgh", "node"],
    ] as const) {
      for (const piece of [
        post("/echo", body).slice(0, -body.length),
        ...body.slice(0, -1).split(""),
      ]) {
        client.socket.write(piece);
        await once(served, "data");
      }
      assert.deepEqual(bodiesOf(await client.ask(body.slice(-1), ">")), [`<${server} ${body}>`]);
    }
  });

  test(`${kind}, requests sent ahead are answered in order`, async (context) => {
    const together = await (await line(context)).ask(post("/echo", "a") + post("/echo", "b"), "b>");
    assert.deepEqual(bodiesOf(together), ["<node a>", "<node b>"]);
    const client = await line(context);
    const [answer, served] = await hold(client);
    const long = Array.from({ length: 100_000 }, (_, at) => at).join();
    const heard = client.ask(post("/echo", long) + post("/echo", "z"), "z>");
    await once(served, "pause");
    answer.answer(200, [], "<first>");
    assert.deepEqual(bodiesOf(await heard), ["<first>", `<node ${long}>`, "<node z>"]);
  });

  test(`${kind}, answers in parts and answers beyond the kernel's buffer arrive whole`, async (context) => {
    const client = await line(context);
    const [parts] = await hold(client);
    parts.begin(200, ["Told", "a\r\nb"]);
    for (const part of ["é", "", Buffer.from("0123456789")]) parts.chunk(part);
    parts.finish();
    const heard = await client.ask("", "\r\n0\r\n\r\n");
    assert.match(
      heard,
      /Told: a {2}b\r\n.*chunked\r\n\r\n2\r\né\r\na\r\n0123456789\r\n0\r\n\r\n$/s,
    );
    const long = `<${"0123456".repeat(1_000_000)}>`;
    (await hold(client))[0].answer(200, [], long);
    assert.ok((await client.ask("", ">")).endsWith(`\r\n\r\n${long}`));
  });

  test(`${kind}, an answer learns that its client has gone`, async (context) => {
    const client = await line(context);
    const [answer, served] = await hold(client);
    client.socket.end();
    await new Promise<void>((resolve) => (answer.onGone = resolve));
    answer.answer(200, [], "late");
    assert.equal(served.destroyed, true);
  });
}

test("a head that never ends gets 408", async (context) => {
  const client = await open(context, { limits: { http1HeadersTimeoutMs: 50 } });
  assert.match(await client.ask("POST /echo HTTP/1.1\r\nHost: he", "\r\n\r\n"), /^HTTP\/1.1 408/);
});

test("a head with anything unusual is not plain", () => {
  const plain = post("/echo", "ab").slice(0, -6);
  const headers = { host: "here", "content-length": "2" };
  assert.deepEqual(plainHeadOf(plain), { url: "/echo", headers, bodyBytes: 2 });
  const added = [
    "Content-Length: 2",
    "HOST: there",
    "Transfer-Encoding: chunked",
    "Transfer-Encoding : chunked",
    "Expect: 100-continue",
    "Upgrade: h2c",
    "Connection: close",
    " folded",
    "A: b\nC: d",
    "A: b\n",
    "A: b\r",
    "A: \0",
    "A: é",
    "Constructor: a",
  ];
  for (const line of added) assert.equal(plainHeadOf(`${plain}\r\n${line}`), undefined, line);
  const changes = {
    "1.1": "1.0",
    POST: "GET",
    echo: "%65cho",
    here: "a/b",
    Host: "Ghost",
    ": 2": ": +2",
    " 2": " 65537",
    Length: "Size",
  };
  for (const [from, to] of Object.entries(changes)) {
    assert.equal(plainHeadOf(plain.replace(from, to)), undefined, to);
  }
});
