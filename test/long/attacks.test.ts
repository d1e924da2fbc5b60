// Bounds resident memory and another client's latency during each attack.
import { testAttacks } from "../attacks/attacks.ts";

testAttacks({ measures: true });
