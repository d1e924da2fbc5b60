// The page's state: which run is shown, at which moment, and how time moves. It uses no browser API.
import { computed, signal } from "@preact/signals";
import { errorText } from "../base/index.ts";
import { type Action, actionsMax, type PlayPlan, runMsMax } from "./engine/actions.ts";
import { parsePlan, planText } from "./engine/plan-text.ts";
import { countUntil, leaderOf, type MemberView } from "./engine/recording.ts";
import { Run } from "./engine/run.ts";
import { linkMs } from "./engine/settings.ts";
import { perform, type Scene, scenes, type Step } from "./scenes/index.ts";

/** Simulated time per real time. "auto" slows down when there is something to read. */
export type Speed = number | "auto";

const readingSpeed = 1 / 35;
const idleSpeed = 1 / 6;
/** A step of a scene runs fast enough to finish in this real time, so it slows down towards its end. */
const easingMs = 1500;
/** A replay runs this much simulated time per frame, so that the page stays responsive. */
const replaySliceMs = 2000;
/** How far "next event" looks in a quiet cluster. */
const quietMs = 2000;

interface Replay {
  readonly run: Run;
  readonly toMs: number;
  /** The actions to perform at `toMs`. */
  readonly actions: Action[];
}

export class Player {
  readonly run = signal<Run>(undefined!);
  readonly atMs = signal(0);
  /** The end of what is recorded. */
  readonly endMs = signal(0);
  readonly isPlaying = signal(false);
  readonly speed = signal<Speed>("auto");
  readonly selected = signal(0);
  readonly tour = signal<{ scene: Scene; steps: readonly Step[] } | undefined>(undefined);
  readonly notice = signal("");
  /** From 0 to 1 while a plan is replayed. */
  readonly replayed = signal<number | undefined>(undefined);
  readonly #actionCount = signal(0);
  readonly #isAnimated: boolean;
  #replay: Replay | undefined;
  #members: readonly MemberView[] = [];

  /** Changes whenever the recording may show something else. */
  readonly moment = computed(() => ({
    recording: this.run.value.recording,
    atMs: this.atMs.value,
    actionCount: this.#actionCount.value,
  }));

  readonly members = computed(() => {
    const { recording, atMs } = this.moment.value;
    const [now, before] = [recording.membersAt(atMs), this.#members];
    const isSame = now.length === before.length && now.every((view, at) => view === before[at]);
    return isSame ? before : (this.#members = now);
  });

  readonly step = computed(() => {
    const steps = this.tour.value?.steps;
    return steps?.find(({ toMs }) => toMs >= this.atMs.value) ?? steps?.at(-1);
  });

  /** Without animation, nothing moves until the person presses Play. */
  constructor(address: string, { isAnimated }: { isAnimated: boolean }) {
    this.#isAnimated = isAnimated;
    this.open(address);
  }

  get startMs(): number {
    return this.tour.value?.steps[0]!.fromMs ?? 0;
  }

  /** The address that opens this run at this moment. */
  get address(): string {
    return `plan=${planText({ ...this.run.value.plan, atMs: Math.ceil(this.atMs.value) })}`;
  }

  /** An address is a scene's id, `three`, `five`, or `plan=…`. */
  open(address: string): void {
    this.#endReplay();
    this.notice.value = "";
    if (address.startsWith("plan=")) return this.#openPlan(address.slice("plan=".length));
    if (address === "three" || address === "five")
      return this.#openFree(address === "five" ? 5 : 3);
    const scene = scenes.find(({ id }) => id === address) ?? scenes[0];
    const { run, steps } = perform(scene);
    this.tour.value = { scene, steps };
    this.speed.value = "auto";
    this.#show(run);
    this.endMs.value = steps.at(-1)!.toMs;
    this.playStep(steps[0]!);
  }

  playStep({ fromMs, toMs, member }: Step): void {
    this.selected.value = member;
    this.atMs.value = this.#isAnimated ? fromMs + 1 : toMs;
    this.isPlaying.value = this.#isAnimated;
  }

  /** Moves time on by one frame of the screen. */
  frame(realMs: number): void {
    if (this.#replay !== undefined) return this.#continueReplay(this.#replay);
    if (!this.isPlaying.value) return;
    const [atMs, speed] = [this.atMs.value, this.speed.value];
    const steps = this.tour.value?.steps;
    const stopMs =
      steps === undefined ? runMsMax : (steps.find(({ toMs }) => toMs > atMs)?.toMs ?? atMs);
    const nextMs = atMs + realMs * (speed === "auto" ? this.#autoSpeed(stopMs - atMs) : speed);
    this.#moveTo(Math.min(nextMs, stopMs));
    if (nextMs >= stopMs) this.isPlaying.value = false;
  }

  seek(ms: number): void {
    this.isPlaying.value = false;
    const endMs = this.tour.value === undefined ? runMsMax : this.endMs.value;
    this.#moveTo(Math.max(this.startMs, Math.min(Math.ceil(ms), endMs)));
  }

  previousEvent(): void {
    const { notes } = this.run.value.recording;
    this.seek(notes[countUntil(notes, Math.ceil(this.atMs.value) - 1) - 1]?.atMs ?? 0);
  }

  nextEvent(): void {
    const run = this.run.value;
    const { notes } = run.recording;
    const next = countUntil(notes, this.atMs.value);
    const latestMs = Math.min(this.atMs.value + quietMs, runMsMax);
    if (this.tour.value === undefined)
      run.until(() => next < notes.length || run.nowMs >= latestMs);
    this.seek(notes[next]?.atMs ?? latestMs);
  }

  /** Performs an action at the moment shown. If that is in the past, the run is first replayed up to it. */
  act(action: Action): void {
    if (this.#replay !== undefined) return void this.#replay.actions.push(action);
    if (this.tour.value !== undefined) this.#leaveTour();
    const run = this.run.value;
    const toMs = Math.ceil(this.atMs.value);
    if (toMs < run.nowMs) return this.#beginReplay(run.plan, toMs, [action]);
    if (countUntil(run.plan.actions, toMs) >= actionsMax) {
      this.notice.value = `A run is limited to ${actionsMax} actions. Go back in time or start a new cluster.`;
      return;
    }
    this.notice.value = "";
    run.act(action);
    this.#actionCount.value++;
    this.#moveTo(toMs);
  }

  /** A member or a check of Raft's rules threw. What is recorded can still be viewed. */
  fail(error: unknown): void {
    this.#endReplay();
    this.isPlaying.value = false;
    this.notice.value = `The run stopped: ${errorText(error)}. Please report it with the link from Share.`;
  }

  #autoSpeed(leftMs: number): number {
    if (this.tour.value !== undefined) return Math.max(readingSpeed, leftMs / easingMs);
    const { recording, atMs } = this.moment.value;
    const recent = recording.sentBetween(atMs - 1.5 * linkMs, atMs);
    return recent.some(({ label, blockedMs }) => label && !blockedMs) ? readingSpeed : idleSpeed;
  }

  #moveTo(ms: number): void {
    const before = this.step.value;
    this.run.value.advanceTo(ms);
    this.atMs.value = ms;
    this.endMs.value = Math.max(this.endMs.value, Math.ceil(ms));
    const step = this.step.value;
    if (step !== undefined && step !== before) this.selected.value = step.member;
    if (ms < runMsMax) return;
    this.notice.value = `A run ends after ${runMsMax / 1000} s. Go back in time or start a new cluster.`;
  }

  #show(run: Run): void {
    this.run.value = run;
    this.atMs.value = this.endMs.value = run.nowMs;
  }

  #leaveTour(): void {
    this.tour.value = undefined;
    this.isPlaying.value = this.#isAnimated;
  }

  #openFree(members: 3 | 5): void {
    const run = new Run({ members, seed: 1, actions: [] });
    run.settle();
    this.#leaveTour();
    this.#show(run);
    this.selected.value = leaderOf(run.views);
  }

  #openPlan(text: string): void {
    try {
      const plan = parsePlan(text);
      this.#openFree(plan.members);
      this.isPlaying.value = false;
      this.#beginReplay(plan, plan.atMs, []);
    } catch (error) {
      this.#openFree(3);
      this.notice.value = `This link cannot be replayed: ${errorText(error)}. A new cluster was started instead.`;
    }
  }

  #beginReplay(plan: PlayPlan, toMs: number, actions: Action[]): void {
    this.#replay = { run: new Run(plan), toMs, actions };
    this.#continueReplay(this.#replay);
  }

  #continueReplay({ run, toMs, actions }: Replay): void {
    run.advanceTo(Math.min(toMs, run.nowMs + replaySliceMs));
    this.replayed.value = run.nowMs / toMs;
    if (run.nowMs < toMs) return;
    this.#endReplay();
    this.#show(run);
    for (const action of actions) this.act(action);
  }

  #endReplay(): void {
    this.#replay = undefined;
    this.replayed.value = undefined;
  }
}
