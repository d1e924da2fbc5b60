// Replicas of nginx under `quorate run`, a client that records each failed request, and the manual's workflow.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import { type Job, recipe, Workspace } from "../centre/commands/render-workspace.ts";
import { greetingOn } from "../centre/commands/replicas.ts";
import { freePorts, ServerProcess } from "../e2e/server-process.ts";

/** It stays nginx's parent, and passes no signal on. With a `LIFETIME`, nginx responds with 503 after that many seconds. */
const startScript = `mkdir -p "$1"; rm -f "$1/down"
cat > "$1/nginx.conf" <<END
daemon off; master_process off; pid nginx.pid; error_log stderr;
events { worker_connections $CONNECTIONS; }
http {
  access_log off; client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  server { listen 127.0.0.1:$1; if (-f $PWD/$1/down) { return 503; } return 200 "$GREETING"; }
}
END
echo "$1 $GREETING" >> starts
if [ "$LIFETIME" != 0 ]; then (sleep "$LIFETIME"; touch "$1/down") & fi
PATH=$PATH:/usr/sbin nginx -e stderr -p "$PWD/$1" -c nginx.conf
exit $?
`;

export interface Values {
  readonly greeting: string;
  /** nginx does not start unless it is a number. */
  readonly connections?: string | number;
  readonly lifetime?: number;
}

interface Workflow {
  readonly jobs: { release: { steps: { name?: string; run?: string }[] } };
}

const workflow = parse(recipe("runs-on: self-hosted", "docs/pipeline.md")) as Workflow;
const production = workflow.jobs.release.steps.find(({ name }) => name === "Production")!.run!;

export class NginxFleet implements AsyncDisposable {
  readonly server: ServerProcess;
  readonly space: Workspace;
  /** What each replica has last responded, while it is meant to serve. */
  readonly responses = new Map<number, string | undefined>();
  readonly counts = { requests: 0, failed: 0, downMax: 0 };
  readonly #ports: readonly number[];
  readonly #flags: string;
  readonly #jobs = new Map<number, Job>();

  private constructor(server: ServerProcess, ports: readonly number[], flags: string) {
    this.server = server;
    this.space = new Workspace(server.endpoint);
    this.#ports = ports;
    this.#flags = flags;
  }

  static async start(flags: string): Promise<NginxFleet> {
    const server = await ServerProcess.start({ kind: "quorate" });
    const fleet = new NginxFleet(server, await freePorts(10), flags);
    fleet.space.write("start.sh", startScript);
    fleet.space.write("schema.json", '{"properties":{"greeting":{"type":"string"}}}');
    await fleet.space.run("quorate app create shop --env prod");
    return fleet;
  }

  get running(): number[] {
    return [...this.#jobs.keys()];
  }

  /** The replicas that have been started with this greeting. */
  triedBy(greeting: string): Set<string> {
    const lines = (this.space.read("starts") ?? "").split("\n");
    return new Set(lines.filter((line) => line.endsWith(` ${greeting}`)));
  }

  /** As behind a load balancer, a replica gets requests from its first response until it is told to stop. */
  add(at: number): void {
    const port = this.#ports[at]!;
    const job = this.space.start(
      `exec quorate run --app shop --env prod --report web${at} --allow GREETING,CONNECTIONS,LIFETIME --watch \
        --health http://127.0.0.1:${port}/ ${this.#flags} -- sh start.sh ${port}`,
    );
    this.#jobs.set(at, job);
    void job.status.then(() => this.#jobs.get(at) === job && this.#forget(at));
    void this.#request(at, job);
  }

  /** SIGKILL stands for the loss of the whole machine. */
  async remove(at: number, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const job = this.#jobs.get(at);
    if (job === undefined) return;
    this.#forget(at);
    process.kill(signal === "SIGKILL" ? -job.child.pid! : job.child.pid!, signal);
    await job.status;
  }

  async restartCluster(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await this.server.end(signal);
    await this.server.restart();
  }

  /** Runs the workflow's step for production, for a commit with these values. */
  async release({ greeting, connections = 64, lifetime = 0 }: Values, hold = "0s") {
    this.space.write("prod.yaml", JSON.stringify({ greeting, connections, lifetime }));
    this.space.write("release.sh", production);
    const job = this.space.start(`HOLD=${hold} GITHUB_SHA=${greeting} exec bash -e release.sh`);
    return { status: await job.status, output: job.output() };
  }

  async assertServes(greeting: string): Promise<void> {
    for (const at of this.running) assert.equal(await greetingOn(this.#ports[at]!), greeting);
  }

  #forget(at: number): void {
    this.#jobs.delete(at);
    this.responses.delete(at);
  }

  async #request(at: number, job: Job): Promise<void> {
    for (let hasServed = false; ; await sleep(100)) {
      const greeting = await greetingOn(this.#ports[at]!);
      if (this.#jobs.get(at) !== job) return;
      hasServed ||= greeting !== undefined;
      if (!hasServed) continue;
      this.responses.set(at, greeting);
      const down = [...this.responses.values()].filter((each) => each === undefined).length;
      this.counts.requests++;
      this.counts.failed += Number(greeting === undefined);
      this.counts.downMax = Math.max(this.counts.downMax, down);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#jobs.clear();
    await this.space[Symbol.asyncDispose]();
    await this.server.dispose();
  }
}
