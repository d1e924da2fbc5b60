// core/lease: leases, their keys and their expiry. Time is a parameter, in milliseconds of the host's
// monotonic clock. The caller stores the records and deletes the keys.
export { type LeaseRecord, Lessor, type LessorOptions } from "./lessor.ts";
