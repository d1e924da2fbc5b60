// Judges the answers to floods, and the member's own account of its memory.
import { testFloods } from "./floods.ts";

testFloods({ measures: false });
