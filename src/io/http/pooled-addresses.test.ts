import assert from "node:assert/strict";
import dns, { type LookupAddress } from "node:dns";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { linuxOnly } from "../../../test/linux-only.ts";
import { waitMsMax } from "../../../test/wait-limit.ts";
import { PeerClient } from "./peer-client.ts";
import { addressAgeMsMax } from "./pooled-addresses.ts";

type Resolved = (error: Error | null, found?: LookupAddress[]) => void;

test(
  "a pooled connection lasts until its name leads elsewhere",
  linuxOnly("a second loopback address"),
  async (context) => {
    context.mock.timers.enable({ apis: ["setTimeout"] });
    let address: string | undefined = "127.0.0.1";
    const lookup = context.mock.method(dns, "lookup", (host: string, _: object, done: Resolved) => {
      if (address === undefined) done(new Error("the name server is down"));
      else
        process.nextTick(done, null, [
          { address: host === "localhost" ? address : host, family: 4 },
        ]);
    });
    const resolveTo = async (next: string | undefined): Promise<void> => {
      address = next;
      await nextTurn();
      lookup.mock.resetCalls();
      context.mock.timers.tick(addressAgeMsMax);
      await nextTurn();
      assert.equal(lookup.mock.callCount(), 1);
    };
    await using old = createServer(({ url, socket }, response) => {
      if (url !== "/slow") response.end(`old, from port ${socket.remotePort}`);
    });
    old.keepAliveTimeout = 0;
    await once(old.listen(0, "127.0.0.1"), "listening");
    const { port } = old.address() as AddressInfo;
    await using next = createServer((_, response) => response.end("new"));
    await once(next.listen(port, "127.0.0.2"), "listening");
    const client = new PeerClient({ dialTimeoutMs: waitMsMax });
    using _ = { [Symbol.dispose]: () => client.close() };
    const post = (path: string): Promise<string> =>
      new Promise((resolve, reject) => {
        let body = "";
        client.open(
          {
            method: "POST",
            url: `http://localhost:${port}${path}`,
            headers: {},
            connection: "pooled",
          },
          {
            onHead: () => {},
            onDrain: () => {},
            onBytes: (bytes) => (body += Buffer.from(bytes).toString()),
            onEnd: () => resolve(body),
            onError: reject,
          },
        );
      });

    const first = await post("/");
    for (const unchanged of ["127.0.0.1", undefined, "127.0.0.1"]) {
      await resolveTo(unchanged);
      assert.equal(await post("/"), first);
    }

    // One connection is busy when the address changes, and another is idle.
    const slow = post("/slow");
    const [, response] = (await once(old, "request")) as [unknown, ServerResponse];
    assert.match(await post("/"), /^old/);
    await resolveTo("127.0.0.2");
    assert.equal(await post("/"), "new");
    response.end("finished");
    assert.equal(await slow, "finished");
    assert.deepEqual(await Promise.all([post("/"), post("/"), post("/")]), ["new", "new", "new"]);
  },
);
