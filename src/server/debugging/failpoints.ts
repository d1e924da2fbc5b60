import type { Clock, Failpoint } from "../../io/host/index.ts";
import type { WatchFailpoints } from "../rpc/index.ts";
import type { MemberHold } from "./member-hold.ts";

export interface Failpoints {
  readonly failpoint: Failpoint | undefined;
  /** The member's clock, if failpoints may pause it. */
  readonly hold: MemberHold | undefined;
  /** The failpoint for the Watch service, where a sleep delays one stream. */
  readonly watchFailpoints: WatchFailpoints | undefined;
}

const none: Failpoints = { failpoint: undefined, hold: undefined, watchFailpoints: undefined };

/** Loads gofail's runtime, but only if the environment enables it. */
export async function loadFailpoints(
  environment: NodeJS.ProcessEnv,
  clock: Clock,
): Promise<Failpoints> {
  const { GOFAIL_HTTP: http, GOFAIL_FAILPOINTS: initial } = environment;
  if (http === undefined && initial === undefined) return none;
  const [{ gofailFrom }, { MemberHold }] = await Promise.all([
    import("./gofail.ts"),
    import("./member-hold.ts"),
  ]);
  const hold = new MemberHold(clock);
  const failpoint = gofailFrom(environment, (ms) => hold.hold(ms));
  const after = (ms: number, fn: () => void): void => void clock.after(ms, fn);
  return { failpoint, hold, watchFailpoints: failpoint && { reach: failpoint, after } };
}
