// The environments that need a person: a change is held back or refused, or no machine is healthy.
import type { Etcd } from "../../client/index.ts";
import type { EnvironmentName } from "../../settings/index.ts";
import { readApplications } from "../applications/index.ts";
import { Fleet } from "./fleet.ts";
import { isHeldBack, isRefused, lacksHealthyMachine } from "./verdict.ts";

export interface Trouble extends EnvironmentName {
  readonly kind: "held" | "refused" | "down";
  /** What its machines report. It is safe to show. */
  readonly summary: string;
}

/** It needs read on all statuses and definitions. */
export async function readTroubles(
  etcd: Etcd,
): Promise<readonly Trouble[] | "no applications" | "hidden"> {
  const { applications, whyUnknown } = await readApplications(etcd, {});
  if (whyUnknown !== undefined) return "hidden";
  if (applications.length === 0) return "no applications";
  const fleet = await Fleet.read(etcd, { applications });
  if (fleet.mayBeMore) return "hidden";
  const troubles: Trouble[] = [];
  for (const { name: app, definition } of applications)
    for (const { name: env } of definition.environments) {
      const verdict = await fleet.judge({ kind: "current", environment: { app, env } });
      const summary = `${verdict.headline} ${verdict.endedText}`.trim();
      if (isHeldBack(verdict)) troubles.push({ app, env, kind: "held", summary });
      if (isRefused(verdict)) troubles.push({ app, env, kind: "refused", summary });
      if (lacksHealthyMachine(verdict)) troubles.push({ app, env, kind: "down", summary });
    }
  return troubles;
}
