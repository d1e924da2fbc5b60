// node tools/run.mjs bench/client.ts [--calls 30000] [--only quorate,etcd3] [--server etcd] [--files 100]
// Requests a second and processor time a call of clients for Node, 100 calls at a time, against one
// server. Each client is a process of its own, so that none pays for another's garbage.
// Then the rate of a watch, the times of import and test server, and many test files at once.
import { createRequire } from "node:module";
import { parseArgs } from "node:util";
import type * as protobufjs from "protobufjs";
import { run } from "../test/e2e/command.ts";
import { type Kind, ServerProcess } from "../test/e2e/server-process.ts";
import { printPackageFigures } from "./client-package.ts";

const { values: options } = parseArgs({
  options: {
    calls: { type: "string", default: "30000" },
    files: { type: "string", default: "100" },
    only: { type: "string", default: "quorate,etcd3,grpc-js" },
    server: { type: "string", default: "etcd" },
    /** For the processes of the clients. */
    load: { type: "string" },
    endpoint: { type: "string", default: "" },
  },
});

const atOnce = 100;
const value = "v".repeat(100);

interface Client {
  readonly put: (key: string) => Promise<unknown>;
  readonly get: (key: string) => Promise<unknown>;
  readonly close: () => unknown;
}

const clients: Readonly<Record<string, (endpoint: string) => Promise<Client>>> = {
  quorate: async (endpoint) => {
    const { connect } = await import("../src/client/index.ts");
    const client = connect(endpoint);
    return {
      put: (key) => client.put(key, value),
      get: (key) => client.get(key),
      close: () => client.close(),
    };
  },
  etcd3: async (endpoint) => {
    const { Etcd3 } = await import("etcd3");
    const client = new Etcd3({ hosts: endpoint });
    return {
      put: (key) => client.put(key).value(value).exec(),
      get: (key) => client.get(key).buffer(),
      close: () => client.close(),
    };
  },
  "grpc-js": async (endpoint) => {
    const grpc = await import("@grpc/grpc-js");
    const { messages, make } = handwritten();
    const client = new grpc.Client(endpoint, grpc.credentials.createInsecure());
    const call = (method: "Put" | "Range", request: object): Promise<unknown> =>
      new Promise((resolve, reject) => {
        const [asks, answers] = [messages(`${method}Request`), messages(`${method}Response`)];
        client.makeUnaryRequest(
          `/etcdserverpb.KV/${method}`,
          (message: object) => make(asks, message),
          (bytes) => answers.decode(bytes),
          request,
          (error, answer) => (error === null ? resolve(answer) : reject(error)),
        );
      });
    const bytes = Buffer.from(value);
    return {
      put: (key) => call("Put", { key: Buffer.from(key), value: bytes }),
      get: (key) => call("Range", { key: Buffer.from(key) }),
      close: () => client.close(),
    };
  },
};

/** A minimal handwritten client on protobufjs, as a baseline. */
function handwritten() {
  const { Root } = createRequire(import.meta.url)("protobufjs") as typeof protobufjs;
  const root = Root.fromJSON({
    nested: {
      PutRequest: { fields: { key: { type: "bytes", id: 1 }, value: { type: "bytes", id: 2 } } },
      PutResponse: { fields: {} },
      RangeRequest: { fields: { key: { type: "bytes", id: 1 } } },
      KeyValue: { fields: { key: { type: "bytes", id: 1 }, value: { type: "bytes", id: 5 } } },
      RangeResponse: { fields: { kvs: { rule: "repeated", type: "KeyValue", id: 2 } } },
    },
  });
  type Message = ReturnType<typeof root.lookupType>;
  return {
    messages: (name: string): Message => root.lookupType(name),
    make: (type: Message, message: object): Buffer => Buffer.from(type.encode(message).finish()),
  };
}

async function load(name: string, endpoint: string, calls: number): Promise<void> {
  const client = await clients[name]!(endpoint);
  const measure = async (one: (key: string) => Promise<unknown>, count: number) => {
    let left = count;
    const since = performance.now();
    const before = process.cpuUsage();
    const worker = async (): Promise<void> => {
      while (left-- > 0) await one(`key-${left % 1000}`);
    };
    await Promise.all(Array.from({ length: atOnce }, worker));
    const { user, system } = process.cpuUsage(before);
    const seconds = (performance.now() - since) / 1000;
    return { perSecond: Math.round(count / seconds), cpuMicros: (user + system) / count };
  };
  for (const operation of ["put", "get"] as const) {
    await measure(client[operation], calls / 4);
    const { perSecond, cpuMicros } = await measure(client[operation], calls);
    console.log(`${name}\t${operation}\t${perSecond}/s\t${cpuMicros.toFixed(1)} µs of processor`);
  }
  client.close();
}

/** Writes numbered values as fast as the server takes them. The watch must bring each one, in order. */
async function watchEvents(endpoint: string, count: number): Promise<void> {
  const { connect, op } = await import("../src/client/index.ts");
  await using etcd = connect(endpoint);
  const watch = etcd.watch({ prefix: "watched/" }, { signal: AbortSignal.timeout(120_000) });
  await watch.ready;
  const write = async (): Promise<void> => {
    for (let first = 0; first < count; first += atOnce) {
      const puts = Array.from({ length: atOnce }, (_, at) =>
        op.put(`watched/${at}`, String(first + at)),
      );
      await etcd
        .txn()
        .then(...puts)
        .commit();
    }
  };
  const read = async (): Promise<void> => {
    let next = 0;
    for await (const event of watch) {
      if (event.type !== "put" || event.text !== String(next)) break;
      if (++next === count) return;
    }
    throw new Error(`event ${next} was lost`);
  };
  const since = performance.now();
  await Promise.all([write(), read()]);
  const perSecond = Math.round((1000 * count) / (performance.now() - since));
  console.log(`quorate\twatch\t${perSecond} events/s\tall ${count} in order`);
}

if (options.load !== undefined) {
  await load(options.load, options.endpoint, Number(options.calls));
} else {
  await using server = await ServerProcess.start({ kind: options.server as Kind });
  for (const name of options.only.split(",")) {
    const args = [import.meta.filename, "--load", name, "--endpoint", server.endpoint];
    const done = await run(process.execPath, [...args, "--calls", options.calls]);
    console.log(done.stdout.trim() || done.stderr);
  }
  await watchEvents(server.endpoint, 3 * Number(options.calls));
  await printPackageFigures(Number(options.files));
}
