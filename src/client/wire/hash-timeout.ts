// How long to wait for HashKV, which reads the whole database.

/** The disk may be slow and busy. */
const hashedBytesPerMsMin = 10_000;

/** Returns `baseMs`, plus the time to read a database of this size. */
export const hashTimeoutMs = (databaseBytes: number, baseMs = 300_000): number =>
  baseMs + Math.ceil(databaseBytes / hashedBytesPerMsMin);
