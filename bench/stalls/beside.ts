// How long small reads wait while another process gets large answers.
//   npm run bench -- beside [--only json-keys,json-burst] [--pairs 3] [--scale 1]
import { writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import {
  encodeDeleteRangeRequest,
  encodePutRequest,
  encodeRangeRequest,
  makeDeleteRangeRequest,
  makePutRequest,
  makeRangeRequest,
} from "../../src/core/proto/index.ts";
import { type Kind, ServerProcess } from "../../test/e2e/server-process.ts";
import { Channel, inParallel } from "../channel.ts";
import { preload } from "../load/benchmark-rows.ts";
import { grpcArgs, grpcFrame, h2load, requireH2load } from "../load/h2load.ts";
import { withTls } from "../load/operator-rows.ts";
import { median, quantile } from "../report.ts";
import { workFolder } from "../results.ts";
import { chosen, type Figures, sideBySide } from "../side-by-side.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    pairs: { type: "string", default: "3" },
    scale: { type: "string", default: "1" },
  },
});
const scaled = (count: number): number => Math.ceil(count * Number(options.scale));

const everything = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const deletion = makeDeleteRangeRequest({ ...everything, prevKv: true });
const requests = {
  grpc: ["/etcdserverpb.KV/Range", grpcFrame(encodeRangeRequest(makeRangeRequest(everything)))],
  json: ["/v3/kv/range", `{"key":"AA==","range_end":"AA=="}`],
  delete: ["/etcdserverpb.KV/DeleteRange", grpcFrame(encodeDeleteRangeRequest(deletion))],
} as const;

/** A burst asks many times at once on one HTTP/2 connection, which needs TLS for JSON. */
const shapes = {
  keys: { count: scaled(300_000), valueBytes: 16, calls: 1 },
  values: { count: scaled(100), valueBytes: 1_000_000, calls: 1 },
  burst: { count: 1, valueBytes: 300_000, calls: scaled(1000) },
};
type Shape = typeof shapes.keys;
type Request = keyof typeof requests;

async function fill(server: ServerProcess, { count, valueBytes }: Shape): Promise<void> {
  if (valueBytes < 1000) return preload(server, { count, keyBytes: 32, valueBytes });
  using channel = new Channel(server.endpoint);
  const value = Buffer.alloc(valueBytes, "v");
  await inParallel(count, 4, (at) =>
    channel.call("KV/Put", encodePutRequest(makePutRequest({ key: Buffer.from(`${at}`), value }))),
  );
}

/** The time of each small read until `work` is done. */
async function waitsBeside(server: ServerProcess, work: () => Promise<void>): Promise<number[]> {
  using channel = new Channel(server.endpoint);
  const read = encodeRangeRequest(makeRangeRequest({ key: Buffer.from("small") }));
  await inParallel(200, 1, () => channel.call("KV/Range", read));
  const waits: number[] = [];
  let isDone = false;
  const probe = async (): Promise<void> => {
    while (!isDone) {
      const since = performance.now();
      await channel.call("KV/Range", read);
      waits.push(performance.now() - since);
      await pause(1);
    }
  };
  await Promise.all([work().finally(() => (isDone = true)), probe()]);
  return waits;
}

async function sample(kind: Kind, request: Request, shape: Shape): Promise<Figures> {
  const { count, valueBytes, calls } = shape;
  const tls = calls > 1 ? await withTls() : undefined;
  using _tls = { [Symbol.dispose]: () => tls?.end() };
  await using server = await ServerProcess.start({
    kind,
    parent: workFolder(),
    flagsAt: tls?.flags,
  });
  await fill(server, shape);
  const [path, body] = requests[request];
  const file = `${server.dataDirectory}.request`;
  writeFileSync(file, body);
  const tlsUrl = request === "json" ? tls?.httpsUrl : tls?.endpoint;
  const url = (tlsUrl ?? `http://${server.endpoint}`) + path;
  const args = [`-n${calls}`, `-m${calls}`, `--data=${file}`, url];
  if (request !== "json") args.push(...grpcArgs);
  else if (tls === undefined) args.push("--h1");
  const before = server.usage();
  const waits = await waitsBeside(server, async () => {
    const { bodyBytes } = await h2load(args);
    if (bodyBytes < count * valueBytes * calls) throw new Error(`only ${bodyBytes} bytes arrived`);
  });
  const after = server.usage();
  return {
    "longest wait ms": quantile(waits, 1),
    "median wait ms": median(waits),
    "CPU ms": after.cpuMilliseconds - before.cpuMilliseconds,
    "peak MiB": after.residentPeakBytes / 2 ** 20,
  };
}

const rows = Object.entries(shapes).flatMap(([name, shape]) =>
  (["grpc", "json", "delete"] as const)
    .filter((request) => request !== "delete" || shape.calls === 1)
    .map((request) => ({
      name: `${request}-${name}`,
      title: `${request}: ${shape.calls} × ${shape.count} keys of ${shape.valueBytes} B`,
      sample: (kind: Kind) => sample(kind, request, shape),
      goals: { "longest wait ms": { atMost: 50, own: true } } as const,
    })),
);

requireH2load();
await sideBySide({
  name: "beside",
  rows: chosen(rows, options.only),
  pairs: Number(options.pairs),
  about: ["A deletion asks for the previous values."],
  writesResults: Number(options.scale) >= 1,
});
