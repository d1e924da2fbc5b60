// A listener that stops closes idle HTTP/1 connections. One whose request has arrived is not idle.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { setImmediate as nextRound } from "node:timers/promises";
import { Mux } from "../../src/io/http/index.ts";

const request = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";

test("a request that arrives while a draining server is busy gets its answer", async (t) => {
  const mux = new Mux({ onHttp1: (_request, response) => void response.end() });
  const address = await mux.listen({ host: "127.0.0.1", port: 0 });
  t.after(() => mux.close());
  const socket = connect(typeof address === "object" ? address.port : 0, "127.0.0.1");
  socket.write(request);
  await once(socket, "data");
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval"] });
  const drained = mux.drain();
  // The drain begins after it has emptied the queue of new connections.
  for (let round = 0; round < 20; round++) await nextRound();
  socket.write(request);
  // In a busy server, the timers fire before the socket is read.
  t.mock.timers.tick(200);
  assert.match(await text(socket), /^HTTP\/1.1 200 /);
  await drained;
});
