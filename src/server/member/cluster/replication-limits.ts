// How much a leader sends to one follower without an acknowledgement.

/** Settings of raft; sizes in bytes. */
export const replicationLimits = {
  /** Size limit of one append (maxSizePerMsg of etcd's raft.go). */
  messageSizeMax: 512 * 1024,
  /** Appends on their way. */
  inflightMessagesMax: 512,
  /**
   * Bytes in those appends; etcd sets no limit. Without one, a returning follower would be sent up to
   * 500 MB in one turn, and all clients would wait.
   */
  inflightBytesMax: 2 * 1024 * 1024,
} as const;
