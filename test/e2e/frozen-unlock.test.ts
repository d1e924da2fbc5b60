import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { test } from "node:test";
import { etcdctl } from "./command.ts";
import { ServerProcess } from "./server-process.ts";

const body = JSON.stringify({ key: btoa("lock/1") });
const requests = {
  short: `Content-Length: ${body.length}\r\n\r\n${body}`,
  chunked: `Transfer-Encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`,
};

// Go's etcd carries out about a third of these.
test("a frozen member drops an Unlock whose client has hung up", async () => {
  await using server = await ServerProcess.start({ kind: "quorate" });
  await etcdctl(server.endpoint, ["put", "lock/1", "held"]);
  const [host, port] = server.endpoint.split(":");
  for (const [name, rest] of Object.entries(requests)) {
    process.kill(server.pid, "SIGSTOP");
    const socket = connect(Number(port), host).on("error", () => {});
    socket.end(`POST /v3/lock/unlock HTTP/1.1\r\nHost: etcd\r\n${rest}`).resume();
    await once(socket, "finish");
    process.kill(server.pid, "SIGCONT");
    await once(socket, "close");
    await etcdctl(server.endpoint, ["put", "later", name]);
    const { stdout } = await etcdctl(server.endpoint, ["get", "lock/1", "--print-value-only"]);
    assert.equal(stdout, "held\n", name);
  }
});
