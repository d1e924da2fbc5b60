// What the centre's commands cost in a large application, and among many applications. Each figure is the
// least CPU time of the command's process in several runs, so it can be compared on a busy machine.
//
//   npm run bench -- centre [--settings=20000] [--applications=2000] [--rounds=3] [--bin=DIRECTORY]
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { connect } from "../src/client/index.ts";
import { definitionKeyOf } from "../src/settings/index.ts";
import { ask } from "../test/centre/console/test-console.ts";
import { ServerProcess } from "../test/e2e/server-process.ts";
import { machineText } from "./results.ts";
import { cpuMsOf } from "./settings/measure.ts";

const { values: options } = parseArgs({
  options: {
    settings: { type: "string", default: "20000" },
    applications: { type: "string", default: "2000" },
    rounds: { type: "string", default: "3" },
    bin: { type: "string", default: join(import.meta.dirname, "../bin") },
  },
});
const fewApplications = 20;
const usualSettings = 200;
const changesInHistory = 300;

using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-bench-"));
await using server = await ServerProcess.start({ kind: "quorate", flags: ["--unsafe-no-fsync"] });
await using etcd = connect({ endpoints: server.endpoint, timeoutMs: 60_000 });
const env = {
  ...process.env,
  ETCDCTL_ENDPOINTS: server.endpoint,
  PATH: `${options.bin}:${process.env["PATH"]}`,
};

/** Returns the CPU time of the command, which must succeed. */
async function run(command: string): Promise<number> {
  const script = `${command} > /dev/null && times`;
  const { stdout } = await promisify(execFile)("bash", ["-c", script], { cwd: folder.path, env });
  const [user = 0, system = 0] = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)]
    .slice(-2)
    .map(([, minutes, seconds]) => Number(minutes) * 60 + Number(seconds));
  return (user + system) * 1000;
}

let changeCount = 0;

async function leastOf(measure: () => Promise<number>): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < Number(options.rounds); round++) times.push(await measure());
  return Math.min(...times);
}

/** Writes a file whose first setting has a new value. */
function writeSettings(app: string, count: number): void {
  const lines = Array.from({ length: count }, (_, at) => {
    const value = at === 0 ? ++changeCount : `value-${at}`;
    return `${at % 100 === 0 ? `group${at / 100}:\n` : ""}  name${at}: ${value}\n`;
  });
  writeFileSync(join(folder.path, `${app}.yaml`), lines.join(""));
}

const applying = (app: string, count: number) => (): Promise<number> => {
  writeSettings(app, count);
  return run(`quorate apply ${app}.yaml --app ${app} --env prod`);
};

async function create(app: string, count: number): Promise<void> {
  await run(`quorate app create ${app} --env staging,prod --yes`);
  writeSettings(app, count);
  await run(`quorate import ${app}.yaml --prefix ${app}/prod/`);
  await run(`quorate apply ${app}.yaml --app ${app} --env prod`);
}

/** The CPU time of a running console for the calls of an application's page. */
async function consoleMs(app: string): Promise<number> {
  const child = spawn(join(options.bin, "quorate"), ["console", "--listen=127.0.0.1:0"], { env });
  try {
    let output = "";
    const url = await new Promise<string>((resolve, reject) => {
      child.once("exit", () => reject(new Error(output)));
      for (const stream of [child.stdout, child.stderr])
        stream.on("data", (chunk) => {
          const found = /http:\S+(?=\s)/.exec((output += String(chunk)));
          if (found !== null) resolve(found[0]);
        });
    });
    const before = cpuMsOf(child.pid!);
    await ask(url, "application", { name: app });
    return cpuMsOf(child.pid!) - before;
  } finally {
    child.kill();
    await once(child, "close");
  }
}

const rows: string[] = [];
const report = (what: string, ms: number, againstMs: number): void =>
  void rows.push(
    `| ${what} | ${ms.toFixed(0)} ms | ${againstMs.toFixed(0)} ms | ${(ms / againstMs).toFixed(1)} |`,
  );

const settings = Number(options.settings);
await create("large", settings);
const render = await leastOf(() => run("quorate render --app large --env prod"));
report(
  `\`apply\` of one change among ${settings} settings, against \`render\``,
  await leastOf(applying("large", settings)),
  render,
);
const setting = (env: string) => (): Promise<number> =>
  run(`quorate set --app large --env ${env} group0/name0=${++changeCount}`);
const set = await leastOf(setting("prod"));
report("`set` of one, against `render`", set, render);
const undo = await leastOf(async () =>
  run(`quorate undo ${(await etcd.put("large/prod/group0/name0", `${++changeCount}`)).revision}`),
);
report("`undo` of one, against `set`", undo, set);
report(
  "the console opens it, against `etcdctl get`",
  await leastOf(() => consoleMs("large")),
  await leastOf(() => run("etcdctl get large/ --prefix")),
);
await run("quorate import large.yaml --prefix large/staging/");
const promote = await leastOf(async () => {
  await etcd.put("large/staging/group0/name0", `${++changeCount}`);
  return run("quorate promote --app large staging prod --all");
});
report("`promote` of one, against `set`", promote, set);

await create("shop", usualSettings);
let since = 0;
const definition = (await etcd.get(definitionKeyOf("shop")))!.text;
const commands = {
  apply: applying("shop", usualSettings),
  history: () => run(`quorate history shop/prod/ --prefix --since ${since}`),
  events: () => run(`quorate events --app shop --since ${since}`),
};

/** The history begins after the definitions, so that only their number differs. */
async function measureAmong(count: number): Promise<number[]> {
  await Promise.all(
    Array.from({ length: count - 2 }, (_, at) =>
      etcd.put(definitionKeyOf(`app${at}`), definition.replaceAll("shop/", `app${at}/`)),
    ),
  );
  since = (await etcd.put("shop/prod/counter", "0")).revision + 1;
  for (let at = 1; at <= changesInHistory; at++) await etcd.put("shop/prod/counter", String(at));
  const times: number[] = [];
  for (const measure of Object.values(commands)) times.push(await leastOf(measure));
  return times;
}

const few = await measureAmong(fewApplications);
const many = await measureAmong(Number(options.applications));
for (const [at, name] of Object.keys(commands).entries())
  report(
    `\`${name}\` among ${options.applications} applications, against ${fewApplications}`,
    many[at]!,
    few[at]!,
  );

console.log(machineText());
console.log(
  ["| command | CPU time | against | ratio |", "| --- | --- | --- | --- |", ...rows].join("\n"),
);
