import assert from "node:assert/strict";
import { createServer, type IncomingMessage } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { choosing } from "./upgrade-choice.ts";

test("a declined upgrade to HTTP/2 gets a plain response, and its body is read", async () => {
  const isSocket = ({ headers }: IncomingMessage): boolean => headers.upgrade === "websocket";
  const server = createServer({ IncomingMessage: choosing(isSocket) }, (request, response) => {
    void text(request).then((body) => response.end(`plain ${body}`));
  });
  server.on("upgrade", (_request, socket) => socket.end("upgraded"));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const ask = async (protocol: string): Promise<string> => {
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    const head = `POST / HTTP/1.1\r\nHost: a\r\nConnection: close, Upgrade\r\nUpgrade: ${protocol}`;
    socket.write(`${head}\r\nContent-Length: 4\r\n\r\n`);
    socket.write("body");
    return text(socket);
  };
  try {
    assert.match(await ask("h2c"), /^HTTP\/1.1 200 OK[^]*plain body/);
    assert.equal(await ask("websocket"), "upgraded");
  } finally {
    server.close();
  }
});
