const MiB = 1024 * 1024;
const budgetBytesMin = 64 * MiB;
const budgetBytesDefault = 320 * MiB;

/** What clients can make a member hold, in bytes. Work beyond it waits. */
export interface MemoryBudget {
  /** Large answers that are being read from the store or sent. */
  readonly largeAnswers: number;
  /** Bytes of unary answers that clients have not read. */
  readonly unreadAnswers: number;
  /** The same for watches and other streams. */
  readonly unreadStreams: number;
  /** Whole requests that wait for their answers. */
  readonly pendingRequests: number;
  /** Requests that have begun to arrive. */
  readonly partialRequests: number;
  /** Long JSON requests, from their first bytes to their answers. Slow ones may take as much again. */
  readonly jsonRequests: number;
}

/** A quarter of the memory that the process may use, within fixed bounds. */
export const budgetBytesFor = (memoryLimitBytes: number): number =>
  Math.max(budgetBytesMin, Math.min(budgetBytesDefault, Math.floor(memoryLimitBytes / 4)));

/** Divides the budget in fixed parts, so that a flood of one kind cannot block the others. */
export function memoryBudget(bytes = budgetBytesDefault): MemoryBudget {
  const tenth = Math.floor(bytes / 10);
  return {
    largeAnswers: 3.5 * tenth,
    unreadAnswers: tenth,
    unreadStreams: tenth,
    pendingRequests: tenth,
    partialRequests: 3 * tenth,
    jsonRequests: tenth / 2,
  };
}
