// How the flags of render and run decide whether a machine takes turns, and who it is in them.
import { randomUUID } from "node:crypto";
import { escapeForTerminal } from "../../../base/index.ts";
import type { Etcd } from "../../../client/index.ts";
import type { Selection } from "../../../client/settings/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { hashOfKey, type Identity, placeOf, statusesPrefixOf } from "../../../settings/index.ts";
import {
  ClusterTurns,
  LocalTurns,
  OptionalTurns,
  type RolloutConfig,
  type Turns,
} from "../../rollout/index.ts";

/** Nothing but its exit shows that a program without a health check has failed, and many need long to start. */
const minRunningMs = 30_000;

interface Machine {
  readonly call: Call;
  readonly etcd: Etcd;
  readonly selection: Selection;
  readonly identity: Identity | undefined;
}

const hashOf = (parts: readonly unknown[]): string => hashOfKey(JSON.stringify(parts)).slice(0, 16);

export function rolloutConfigOf({ call: { flags }, selection, identity }: Machine): RolloutConfig {
  const hasHealthCheck = flags.isChanged("health");
  const waitsLonger =
    !hasHealthCheck && selection.environment !== undefined && !flags.isChanged("min-healthy");
  // A file outlasts its renderer. The program of `run` does not, and nothing tells it from a sibling on its host.
  const instance = identity?.kind === "program" ? [randomUUID()] : [];
  const received = [flags.strings("allow"), flags.string("env-prefix")];
  return {
    name: identity?.name ?? "this machine",
    place: hashOf([identity && placeOf(identity), ...instance]),
    role: hashOf([identity?.file, hasHealthCheck, ...received]),
    hasHealthCheck,
    timeoutMs: flags.durationMs("health-timeout"),
    minHealthyMs: waitsLonger ? minRunningMs : flags.durationMs("min-healthy"),
  };
}

export function turnsOf({ call, etcd, selection: { environment }, identity }: Machine): Turns {
  if (environment === undefined) return new LocalTurns();
  let hasWarned = false;
  const warn = (cause: string): void => {
    if (!hasWarned)
      call.err(
        `warning: a change restarts the program at once, and not in turns, because ${cause}\n`,
      );
    hasWarned = true;
  };
  if (identity === undefined) {
    warn("of --no-report");
    return new LocalTurns();
  }
  const folder = statusesPrefixOf(environment);
  const turns = new ClusterTurns(etcd, { folder, atOnce: call.flags.integer("at-once") });
  if (call.flags.isChanged("health")) return turns;
  return new OptionalTurns(turns, () =>
    warn(`this user may not write ${escapeForTerminal(folder)}. It needs the role machine`),
  );
}
