import { Claim } from "./claim.ts";

/** A held lock. No other client holds it until `lost` aborts. */
export class Lock extends Claim {}
