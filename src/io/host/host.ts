import type { Clock } from "./clock.ts";
import type { Disk } from "./disk.ts";
import type { Random } from "./random.ts";

/** The disk, clock and randomness that a member uses. */
export interface Host {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly random: Random;
}
