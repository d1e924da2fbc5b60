// Starts a member, and starts it again in the same process when a repair or the autopilot needs
// that. Each such start is a "run" (member-run.ts).
import type { Repair } from "../../extensions/healing/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { MemberRun, type RunDeps } from "./member-run.ts";
import { OutsideFiles } from "./outside-files.ts";

export interface RunningServer {
  readonly member: EtcdMember;
  /**
   * Stops the member: lets running calls finish, transfers the leadership, flushes the log and
   * closes everything. With "at once", it waits for neither calls nor other members.
   */
  stop(how?: "in order" | "at once"): Promise<void>;
}

type Start = (run: MemberRun) => Promise<RunningServer>;

/** Each repair costs the cluster an election and a snapshot. A disk that needs more must be replaced. */
const repairsMax = 5;
const repairsWindowMs = 3_600_000;

export class Supervisor implements RunningServer {
  readonly #deps: RunDeps;
  readonly #start: Start;
  #repairsMs: number[] = [];
  #run: MemberRun | undefined;
  /** The last run that became ready. */
  #ready: { readonly run: MemberRun; readonly running: RunningServer } | undefined;
  #isStopped = false;

  constructor(deps: Omit<RunDeps, "outside">, start: Start) {
    this.#deps = { ...deps, outside: new OutsideFiles(deps.host.clock, deps.log) };
    this.#start = start;
  }

  get member(): EtcdMember {
    return this.#ready!.running.member;
  }

  /** Resolves when the member serves clients, after a repair if it needs one. */
  async start(found?: Repair): Promise<void> {
    if (this.#isStopped) return;
    if (found !== undefined) this.#repairsMs.push(this.#deps.host.clock.nowMs());
    const run = new MemberRun(this.#deps, () => this.#mayRepair(), found);
    this.#run = run;
    const started = this.#start(run).catch((error: unknown) => {
      if (run.endsForRepair(error)) return run.ended;
      // The program that embeds the server may try again, so release the ports and locks.
      run.abort();
      throw error;
    });
    const outcome = await Promise.race([started, run.ended]);
    if ("repair" in outcome) return this.start(outcome.repair);
    this.#ready = { run, running: outcome };
    run.ended.then(({ repair }) => this.start(repair)).catch(this.#deps.fail);
  }

  /**
   * Stops the member as SIGKILL would: it writes no more data, and notifies nobody. A pending
   * `start` resolves without a member.
   */
  kill(): void {
    this.#isStopped = true;
    this.#run?.restart();
  }

  /** A repair in progress continues at the next start. */
  async stop(how?: "in order" | "at once"): Promise<void> {
    this.#isStopped = true;
    const { run, running } = this.#ready!;
    if (run.fence.isClosed) this.#run!.abort();
    else await Promise.race([running.stop(how), run.ended]);
  }

  #mayRepair(): boolean {
    const sinceMs = this.#deps.host.clock.nowMs() - repairsWindowMs;
    this.#repairsMs = this.#repairsMs.filter((atMs) => atMs > sinceMs);
    return this.#repairsMs.length < repairsMax;
  }
}
