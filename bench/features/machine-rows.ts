// What runs on every machine: a renderer, and the settings of a program. bench/settings has other shapes.
import assert from "node:assert/strict";
import type { Etcd } from "../../src/client/index.ts";
import { changingProgram, changingRenderer, costOf, idleRenderer } from "../settings/measure.ts";
import { storeSettings } from "../settings/shapes.ts";
import { builtClient } from "./client-rows.ts";
import { type Group, noPeer, type Row, type Sample } from "./row.ts";
import { type Server, startServer, timeoutMs } from "./stage.ts";

type Idle = Awaited<ReturnType<typeof idleRenderer>>;

interface Stage {
  readonly server: Server;
  /** The built client. */
  readonly etcd: Etcd;
  idle?: Promise<Idle[]>;
}

const flags = "app/ -o app.json";
const sizes = { small: 1000, large: 20_000 };
const idleSeconds = 30;
/** V8 frees the memory of the start within a minute. Only the large input's CPU time is measured. */
const warmUpSeconds = (n: number): number => (n === sizes.large ? 60 : 6);
const idleRenderers = 3;

/** The renderers wait at the same time. Each run takes the figure of the next one. */
function idle(figure: keyof Idle): Row<Stage>["sample"] {
  let next = 0;
  return async (stage, _side, n) => {
    const start = () => idleRenderer(stage.server, flags, idleSeconds, warmUpSeconds(n));
    stage.idle ??= Promise.all(Array.from({ length: idleRenderers }, start));
    return { cost: (await stage.idle)[next++ % idleRenderers]![figure] };
  };
}

/** Our side, against only reading the same keys. */
const againstList =
  (ours: (etcd: Etcd, n: number) => Promise<number>): Row<Stage>["sample"] =>
  async ({ etcd }, side, n): Promise<Sample> => {
    if (side === "ours") return { cost: await ours(etcd, n) };
    const list = async () => assert.equal((await etcd.list({ prefix: "app/" }).all()).length, n);
    return { cost: (await costOf(list)).cpuMs };
  };

async function change(etcd: Etcd): ReturnType<typeof changingProgram> {
  await using settings = await etcd.settings("app/");
  return await changingProgram(etcd, settings);
}

export const machines: Group<Stage> = {
  name: "machines",
  title: "Renderers and a program's settings",
  peer: "the client's `list`",
  sizes,
  warmUps: { small: 0, large: 0 },
  async start(n, owner) {
    const server = await startServer("quorate", owner);
    await storeSettings(server.etcd, "groups", n);
    const etcd = owner.use(builtClient().connect({ endpoints: server.endpoint, timeoutMs }));
    return { server, etcd };
  },
  rows: [
    {
      name: "idle-cpu",
      title: "an idle minute of a renderer of N settings",
      peer: noPeer,
      sizes: { large: sizes.large },
      goals: { large: { atMost: 100, own: true } },
      sample: idle("cpuMs"),
    },
    {
      name: "idle-traffic",
      title: "**kB** in an idle minute of a renderer of N settings",
      peer: noPeer,
      goals: { small: { atMost: 10, own: true } },
      sample: idle("kilobytes"),
    },
    {
      name: "render-change",
      title: "`render --watch`: one change in N",
      sample: againstList(async (etcd) => (await changingRenderer(etcd, flags)).cpuMs),
    },
    {
      name: "settings-start",
      title: "`etcd.settings`: the start with N",
      sample: againstList(async (etcd, n) => {
        const { cpuMs } = await costOf(async () => {
          await using settings = await etcd.settings("app/");
          assert.equal(Object.keys(settings.value["group0"]!).length, n / 20);
        });
        return cpuMs;
      }),
    },
    {
      name: "settings-change",
      title: "`etcd.settings`: one change in N",
      sample: againstList(async (etcd) => (await change(etcd)).cpuMs),
    },
    {
      name: "settings-block",
      title: "`etcd.settings`: one change in N blocks the event loop",
      peer: noPeer,
      goals: { large: { atMost: 25, own: true } },
      sample: async ({ etcd }) => ({ cost: (await change(etcd)).blockMs }),
    },
  ],
};
