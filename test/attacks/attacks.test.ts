// Judges the answers to attacks, and the member's own account of its memory.
import { testAttacks } from "./attacks.ts";

testAttacks({ measures: false });
