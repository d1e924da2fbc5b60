// core/lease: tracks leases, their keys and their expiry. It has no clock: callers pass the time,
// in milliseconds of the host's monotonic clock. The caller also stores the lease records and
// deletes the keys.
export { type LeaseRecord, Lessor, type LessorOptions } from "./lessor.ts";
