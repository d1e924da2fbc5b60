// What a person can do to the cluster, as plain data. The same plan always gives the same run.

/** Each is on or off for one member. All members that are `partitioned` form one side together. */
export const faults = ["stopped", "partitioned", "slow", "streamless"] as const;
export type Fault = (typeof faults)[number];

/** A revision of 0 means "now", as in etcd's API. */
export type Call =
  | { readonly kind: "put"; readonly key: string; readonly value: string; readonly lease?: number }
  | { readonly kind: "grant"; readonly lease: number; readonly ttlSeconds: number }
  | { readonly kind: "renew"; readonly lease: number }
  | { readonly kind: "delete"; readonly key: string }
  | { readonly kind: "compact"; readonly revision: number }
  | {
      readonly kind: "get";
      readonly key: string;
      readonly revision: number;
      readonly serializable: boolean;
    };

export type Action = { readonly member: number } & (
  | Call
  | { readonly kind: "watch"; readonly key: string; readonly revision: number }
  | { readonly kind: "unwatch" }
  | { readonly kind: "lead" }
  | { readonly kind: "fault"; readonly fault: Fault; readonly isOn: boolean }
);

export type TimedAction = Action & { readonly atMs: number };

export interface PlayPlan {
  readonly members: 3 | 5;
  readonly seed: number;
  /** In order of time. */
  readonly actions: readonly TimedAction[];
}

// These limits bound the recording and the time that a replay takes.
export const runMsMax = 300_000;
export const actionsMax = 500;
export const textLengthMax = 200;

export const nameOf = (member: number): string => `m${member}`;
