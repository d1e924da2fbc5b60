// Carries out the fault "damage" of a plan.
import type { RandomSource } from "../../src/base/index.ts";
import type { SimMember } from "../member/member.ts";
import type { Damage } from "../plan.ts";
import type { Stage } from "../stage.ts";
import { harm } from "./harm.ts";

const retryUs = 200_000;

/** Waits until the member serves: before that it may have no roster yet. */
export function damage(world: Stage, member: SimMember, fault: Damage, random: RandomSource): void {
  const { loop, trace } = world;
  if (world.isHealed) return;
  if (!member.isReady || member.hasDiskTrouble) {
    loop.after(retryUs, undefined, "fault", () => damage(world, member, fault, random));
    return;
  }
  const { when, interruption } = fault;
  if (when !== "running")
    world.crash(member, { power: when === "without power", restartMs: fault.ms });
  const where = harm(member.disk, fault, random);
  if (where === undefined) return;
  trace.line(loop.nowUs, member.name, "is damaged", `${fault.how}: ${where}`);
  member.healing.harmedInLife = member.lives;
  member.healing.interruption = interruption && {
    ...interruption,
    crash: () => world.crash(member, { power: interruption.power, restartMs: 100 }),
  };
  if (when === "running") bringToLight(world, member, fault.ms);
}

/** Exposes the damage by saving a snapshot, which reads every page. A member that survives is restarted. */
function bringToLight(world: Stage, member: SimMember, restartAfterMs: number): void {
  const { process, server } = member;
  world.loop.after(0, process, "operator", () => {
    server!.backend.durable.snapshot((copy) => {
      if (copy instanceof Error) return;
      while (copy.remaining > 0) copy.next(copy.remaining);
      copy.close();
    });
  });
  world.loop.after(restartAfterMs * 1000, undefined, "fault ends", () => {
    if (member.process === process) world.crash(member, { power: false, restartMs: 20 });
  });
}
