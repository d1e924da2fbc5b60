/** Clients may choose any 64 bits. An id is a `bigint` only where a `number` cannot hold it. */
export type WatchId = number | bigint;
