// A scene is a script that drives a real run. Its texts take their names and numbers from that run.
import type { Action, Call, Fault } from "../engine/actions.ts";
import { type Exchange, type Flight, leaderOf, type MemberView } from "../engine/recording.ts";
import { Run } from "../engine/run.ts";

export interface Scene {
  readonly id: string;
  readonly title: string;
  readonly members: 3 | 5;
  readonly script: (director: Director) => void;
}

export type Panel = "cluster" | "log" | "store" | "client" | "watch";

interface Caption {
  readonly title: string;
  readonly text: string;
  /** Where to look, and which member to select. */
  readonly panel: Panel;
  readonly member: number;
}

/** A part of the run. Its caption is true at `toMs`. */
export interface Step extends Caption {
  readonly fromMs: number;
  readonly toMs: number;
}

export class Director {
  readonly run: Run;
  readonly steps: Step[] = [];
  /** The roles at the start of the scene. */
  readonly leader: number;
  readonly follower: number;
  #fromMs: number;

  constructor(members: 3 | 5) {
    this.run = new Run({ members, seed: 1, actions: [] });
    this.run.settle();
    this.wait(300);
    this.leader = leaderOf(this.run.views);
    this.follower = (this.leader + 1) % members;
    this.#fromMs = this.run.nowMs;
  }

  view(member: number): MemberView {
    return this.run.views[member]!;
  }

  wait(ms: number): void {
    this.run.advanceTo(this.run.nowMs + ms);
  }

  /** Runs until the next such message is halfway. */
  untilSent(isWanted: (flight: Flight) => boolean): void {
    const { flights } = this.run.recording;
    const known = flights.length;
    const sent = (): Flight | undefined => flights.slice(known).find(isWanted);
    this.run.until(() => sent() !== undefined);
    this.run.advanceTo(sent()!.atMs + sent()!.delayMs / 2);
  }

  /** Runs until another member than the first leader leads, and returns it. */
  untilSuccessor(): number {
    this.run.until(() => ![-1, this.leader].includes(leaderOf(this.run.views)));
    return leaderOf(this.run.views);
  }

  begin(member: number, fault: Fault): void {
    this.run.act({ kind: "fault", member, fault, isOn: true });
  }

  end(member: number, fault: Fault): void {
    this.run.act({ kind: "fault", member, fault, isOn: false });
  }

  send(call: Action & Call): Exchange {
    this.run.act(call);
    return this.run.recording.exchanges.at(-1)!;
  }

  untilAnswered(exchange: Exchange): void {
    this.run.until(() => exchange.answer !== undefined);
  }

  put(member: number, key: string, value: string): void {
    this.untilAnswered(this.send({ kind: "put", member, key, value }));
  }

  get(member: number, key: string, { revision = 0, serializable = false } = {}): void {
    this.untilAnswered(this.send({ kind: "get", member, key, revision, serializable }));
  }

  /** Ends a step with a caption for what has happened since the previous one. */
  say(panel: Panel, member: number, title: string, text: string): void {
    const [fromMs, toMs] = [this.#fromMs, this.run.nowMs];
    this.steps.push({ panel, member, title, text: text.replaceAll(/\s+/g, " "), fromMs, toMs });
    this.#fromMs = toMs;
    // The next action must not show in this step's last picture.
    this.wait(1);
  }
}

export function perform({ members, script }: Scene): Director {
  const director = new Director(members);
  script(director);
  return director;
}
