// The state of one machine's rollout, what it observes, and what it asks its driver to do. `next.ts` has the rules.
import type { Attempt, RolloutStep, StaleCode } from "../../settings/index.ts";
import type { StoredAttempt, Target } from "./attempts.ts";
import { type HealthRecord, uncheckedHealth } from "./health.ts";
import type { LastGood } from "./last-good.ts";
import type { StateOfPatch } from "./patch-state.ts";
import type { DeliveryFailure, Found, Health, SavedName } from "./program.ts";

/** The pauses between health checks: during a change, while the program is in doubt or has a canary, and otherwise. */
export const startingMs = 200;
export const doubtMs = 1000;
export const idleMs = 5000;

export interface Config extends Pick<Attempt, "name" | "place"> {
  /** The same for all machines that run the same program, or write the same file. */
  readonly role: string;
  /** Without a check, a program counts as healthy while it runs. */
  readonly hasHealthCheck: boolean;
  /** How long the program has to become healthy. */
  readonly timeoutMs: number;
  /** How long it must then pass every check, because a program may fail just after it has begun to listen. */
  readonly minHealthyMs: number;
}

/** One delivery of a target, and whether the program was down before it. */
export interface Trial {
  readonly target: Target;
  readonly wasDown: boolean;
}

/** The wait for a program's health after a delivery. */
export interface Probation {
  readonly untilMs: number;
  /** How often a check has failed after one had passed. */
  readonly relapses: number;
}

export interface Trying {
  readonly kind: "trying";
  readonly trial: Trial;
  /** False for a program that is new or down. It needs no turn, and has stored no attempt. */
  readonly hasAttempt: boolean;
  /** How often newer settings have replaced those of this turn. */
  readonly replacements: number;
  /** The newest target that it has considered. Only a later one may replace what the program has now. */
  readonly known: Target | undefined;
  /** A later target that is not held back. It is tried if the next check fails too. */
  readonly successor?: Target;
  /** Undefined until the delivery has returned. */
  readonly probation: Probation | undefined;
}

export interface GoingBack extends Pick<
  Trying,
  "replacements" | "known" | "successor" | "probation"
> {
  readonly kind: "going-back";
  readonly content: Uint8Array;
  /** Why a trial was given up: it has failed, or the machine was stopped and its attempt proves nothing. */
  readonly cause: Trial | "withdrawn" | undefined;
}

export type Changing = Trying | GoingBack;

/** Newer settings have arrived while the program is not healthy. */
export interface Replacing {
  readonly kind: "replacing";
  readonly target: Target;
  readonly from: Changing;
}

export interface Consulting {
  readonly kind: "consulting";
  readonly target: Target;
  readonly found: Found;
}

export interface Claiming {
  readonly kind: "claiming";
  readonly trial: Trial;
  /** An earlier process has left an unfinished attempt. */
  readonly isResumed: boolean;
}

export interface Clearing {
  readonly kind: "clearing";
  /** The target with which the program is healthy. Without one, only the machine's own unfinished attempt goes. */
  readonly healthyWith: Target | undefined;
  readonly pauseMs: number;
}

/** Each phase waits for the result of one request. */
export type Phase =
  /** Between two changes: it pauses, and then looks at the program. */
  | { readonly kind: "resting" }
  /** The program lacks the target: it reads the queue and the attempts. */
  | Consulting
  /** It joins the queue, to try a target or to go back. */
  | { readonly kind: "queueing"; readonly target: Target | undefined }
  /** It has the turn, and stores its attempt before it touches the program. */
  | Claiming
  /** It delivers a target, and waits until the program has stayed healthy. */
  | Trying
  /** It delivers the last good settings, and waits until the program is healthy. */
  | GoingBack
  /** It reads whether newer settings are held back, before it tries them instead. */
  | Replacing
  /** It deletes the attempts that say nothing any more. */
  | Clearing
  | { readonly kind: "ended" };

export interface Refusal {
  readonly step: "refused";
  readonly outcome: StaleCode;
  readonly reason: string;
}

export interface Progress {
  readonly step: RolloutStep;
  readonly attempt?: number | undefined;
}

/** What the loop that reads the settings has last offered. */
export interface Offer {
  /** Undefined until the first offer, and while the machine waits for a new one. */
  readonly target: Target | undefined;
  readonly stateOfPatch: StateOfPatch | undefined;
  /** The target had to wait for a hold or for the cluster, so newer settings may be stored already. */
  readonly mayBeOutdated: boolean;
  readonly refusedCanary: { readonly canary: string; readonly refusal: Refusal } | undefined;
}

/** What is known about the program. */
export interface ProgramRecord {
  readonly health: HealthRecord;
  /** The time of its first check, until it has stayed healthy once. */
  readonly start: { readonly atMs: number } | "unchecked" | "over";
  /** What it was last given, unless that was the last good stored settings. */
  readonly given: Target | undefined;
  /** Whether it responded to the last check that it had with the last good settings. */
  readonly respondedBefore: boolean;
  /** The last stored settings with which it was healthy, and whether they changed its content. */
  readonly proven: (Target & { readonly hasArrived: boolean }) | undefined;
  /** The settings of any kind that it has now, has stayed healthy with, and has cleared the attempts for. */
  readonly confirmed: Target | undefined;
}

/** What is known about the cluster. */
export interface ClusterRecord {
  /** A failure that it does not know yet. */
  readonly unstoredFailure: Trial | undefined;
  /** Until something is proven, the changed sources are those of the attempt that the last process has left. */
  readonly changedEarlier: readonly string[];
  readonly failedRequests: number;
}

export interface State {
  readonly config: Config;
  readonly phase: Phase;
  readonly offer: Offer;
  readonly program: ProgramRecord;
  readonly lastGood: LastGood;
  readonly cluster: ClusterRecord;
  /** What the machine's status says. */
  readonly shown: { readonly target: Target; readonly is: Refusal | Progress } | undefined;
  /** The pause after a failure. It doubles until something succeeds, or the target changes. */
  readonly retryMs: number;
  readonly isStopping: boolean;
}

export const initialState = (config: Config): State => ({
  config,
  phase: { kind: "resting" },
  offer: {
    target: undefined,
    stateOfPatch: undefined,
    mayBeOutdated: false,
    refusedCanary: undefined,
  },
  program: {
    health: uncheckedHealth,
    start: "unchecked",
    given: undefined,
    respondedBefore: false,
    proven: undefined,
    confirmed: undefined,
  },
  lastGood: { stored: undefined, canary: undefined, passedName: undefined, wasLoaded: false },
  cluster: { unstoredFailure: undefined, changedEarlier: [], failedRequests: 0 },
  shown: undefined,
  retryMs: doubtMs,
  isStopping: false,
});

export type NewAttempt = Omit<Attempt, "turn">;

/** The driver carries out one request at a time, and its result is the next observation. */
export type Request =
  | { readonly kind: "look"; readonly afterMs: number }
  | { readonly kind: "check"; readonly afterMs: number }
  /** With `isOptional`, attempts that may not be read count as none. */
  | { readonly kind: "consult"; readonly isOptional: boolean; readonly readsSources: boolean }
  | { readonly kind: "enter" }
  | { readonly kind: "begin"; readonly attempt: NewAttempt }
  | { readonly kind: "deliver"; readonly content: Uint8Array; readonly isLastGood: boolean }
  | { readonly kind: "remove"; readonly attempts: readonly StoredAttempt[] }
  | { readonly kind: "end" };

export interface Checked {
  readonly kind: "checked";
  readonly health: Health;
  readonly nowMs: number;
}

export interface Looked extends Omit<Checked, "kind"> {
  readonly kind: "looked";
  readonly found: Found;
}

export interface Consulted {
  readonly kind: "consulted";
  readonly hasTurn: boolean;
  /** They are read after the turn, so that they include the failure of the machine before. */
  readonly attempts: readonly StoredAttempt[];
  /** The versions of the stored settings, read after the attempts. */
  readonly sources: Target["sources"] | "unreadable" | "not-read";
}

export interface Delivered {
  readonly kind: "delivered";
  readonly failure: DeliveryFailure | undefined;
  readonly nowMs: number;
}

export interface ClusterFailed {
  readonly kind: "cluster-failed";
  readonly message: string;
  readonly isDenied: boolean;
}

export type Result =
  | { readonly kind: "loaded"; readonly lastGood: LastGood }
  | Looked
  | Checked
  | Consulted
  | { readonly kind: "entered"; readonly wasWaiting: boolean }
  | { readonly kind: "begun"; readonly hasTurn: boolean }
  | Delivered
  | { readonly kind: "removed" }
  | ClusterFailed;

/** These arrive at any time, also during a request. They never change the phase. */
export type Interruption =
  | { readonly kind: "offered"; readonly target: Target; readonly stateOfPatch: StateOfPatch }
  /** A canary is running, but the machine is not ready for it. */
  | { readonly kind: "canary-deferred"; readonly canary: string }
  | { readonly kind: "failure-stored"; readonly trial: Trial; readonly revision: number }
  | { readonly kind: "stop" };

export type Observation = Result | Interruption;

/** The driver passes these on at once. */
export type Notice =
  | { readonly kind: "log"; readonly message: string }
  | { readonly kind: "canary-failed"; readonly target: Target; readonly cause: StaleCode }
  /** An offer would now have another result. */
  | { readonly kind: "changed" }
  /** The pause before the next look should end. */
  | { readonly kind: "wake" };

/** The driver does these in order, before the request. It goes on if the cluster fails, so that a program can go back. */
export type Write =
  | { readonly kind: "save"; readonly name: SavedName; readonly content: Uint8Array | undefined }
  | { readonly kind: "store"; readonly attempt: NewAttempt; readonly trial: Trial }
  | { readonly kind: "mark-interrupted"; readonly attempt: StoredAttempt }
  | { readonly kind: "leave" };

export interface Transition {
  readonly state: State;
  readonly notices: readonly Notice[];
  readonly writes: readonly Write[];
  /** Undefined after an interruption. */
  readonly request: Request | undefined;
}
