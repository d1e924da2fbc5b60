// Replicas of a small web program, which reads its settings only at the start.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { kinds } from "../../client/servers.ts";
import { freePorts } from "../../e2e/server-process.ts";
import { untilTrue } from "../../support/until.ts";
import { type Job, Workspace } from "./render-workspace.ts";
import { startCluster } from "./shop.ts";

/** With the greeting `bad` it exits at once, with `late` after its first response, and with `sick` it runs but fails its health check. */
const program = `import atexit, http.server, json, os, sys
greeting = os.environ.get("GREETING") or json.load(open(sys.argv[2]))["greeting"]
open("starts", "a").write(f"{sys.argv[1]} {greeting}\\n")
is_broken = lambda: os.path.exists(f"{sys.argv[1]}.broken")
atexit.register(lambda: open(f"{sys.argv[1]}.ready", "w"))
if greeting == "bad" or is_broken(): sys.exit(3)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/exit": os._exit(7)
        self.send_response(503 if greeting == "sick" or is_broken() or os.path.exists("outage") else 200)
        self.end_headers()
        self.wfile.write(greeting.encode())
        if greeting == "late": os._exit(4)
    def log_message(self, *_): pass
server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
open(f"{sys.argv[1]}.ready", "w")
server.serve_forever()
`;

/** Python may need longer to start than any `--min-healthy`, so a shell does the exit that `run` must see. */
const start = `[ "$GREETING" != bad ] || { echo "$1 bad" >> starts; exit 3; }; exec python3 -S web.py "$1"`;

/**
 * Stands for a service manager. It starts the program at each request, and not again after a crash.
 * It keeps its pipe open for writing too, or a client that closes late would end its input.
 */
const manager = `while read -r _; do
  if [ -n "$pid" ]; then kill "$pid" 2>/dev/null || true; wait "$pid" || true; fi
  python3 -S web.py "$1" "$1.json" & pid=$!
done <> "$1.requests"`;

/** It ends when the program listens or has exited, so that no `--health-timeout` depends on how fast that starts. */
const restart = `rm -f "$1.ready"; echo > "$1.requests"; until [ -e "$1.ready" ]; do sleep 0.02; done`;

export const greetingOn = (port: number): Promise<string | undefined> =>
  fetch(`http://127.0.0.1:${port}/`, { headers: { connection: "close" } })
    .then((response) => (response.ok ? response.text() : undefined))
    .catch(() => undefined);

export const serves = (port: number, greeting: string): Promise<void> =>
  untilTrue(`${port} serves ${greeting}`, async () => (await greetingOn(port)) === greeting);

export async function startShop(t: TestContext, kind: (typeof kinds)[number], count: number) {
  const cluster = await startCluster(t, kind, ["web", "ann", "dev"]);
  await cluster.admin("app", "create", "shop", "--env=prod");
  for (const [user, role] of Object.entries({ web: "machine", ann: "releaser", dev: "developer" }))
    await cluster.admin("app", "grant", "shop", "--env=prod", `--as=${role}`, "--yes", user);
  const release = (greeting: string) => cluster.root.put("shop/prod/greeting", greeting);
  await release("one");
  const space = new Workspace(cluster.endpoint);
  space.write("web.py", program);
  space.write("start.sh", start);
  space.write("manager.sh", manager);
  space.write("restart.sh", restart);
  const ports = await freePorts(count);
  const app = (verb: string, ...words: string[]) =>
    cluster.run("ann", "app", verb, "shop", "--env=prod", ...words);
  const machineOf = (at: number): string => `--user web:pw --app shop --env prod --report web${at}`;
  const healthOf = (at: number, minHealthy = "200ms"): string =>
    `--health http://127.0.0.1:${ports[at]}/ --min-healthy ${minHealthy}`;
  return {
    ...cluster,
    space,
    ports,
    release,
    app,
    healthOf,
    [Symbol.asyncDispose]: () => space[Symbol.asyncDispose](),
    startsWith: (greeting: string) =>
      space
        .read("starts")!
        .split("\n")
        .filter((line) => line.endsWith(` ${greeting}`)),
    async shows(pattern: RegExp): Promise<void> {
      let out = "";
      const isShown = async () => pattern.test((out = (await app("status")).out));
      await untilTrue("the status", isShown).catch(() => assert.match(out, pattern));
    },
    manage: (at: number): Job =>
      space.start(`mkfifo ${ports[at]}.requests; exec sh manager.sh ${ports[at]}`),
    render: (at: number, flags = healthOf(at)): Job =>
      space.start(
        `until [ -p ${ports[at]}.requests ]; do sleep 0.02; done
        exec quorate render ${machineOf(at)} -o ${ports[at]}.json --watch --reload 'sh restart.sh ${ports[at]}' ${flags}`,
      ),
    start: (at: number, flags: string, command = `sh start.sh ${ports[at]}`): Job =>
      space.start(`exec quorate run ${machineOf(at)} --allow GREETING ${flags} -- ${command}`),
  };
}
