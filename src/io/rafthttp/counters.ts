// The counters behind etcd's transport metrics. They are plain fields, read at each scrape.

/** Counters for one peer. The names in parentheses are etcd's, under `etcd_network_`. */
export class PeerCounters {
  /** Whether it is active now (active_peers). */
  active = 0;
  /** (disconnected_peers_total) */
  disconnected = 0;
  /** (peer_sent_bytes_total) */
  sentBytes = 0;
  /** (peer_received_bytes_total) */
  receivedBytes = 0;
  /** (peer_sent_failures_total) */
  sentFailures = 0;
  /** (peer_received_failures_total) */
  receivedFailures = 0;
  /** (snapshot_send_success, snapshot_send_inflights_total, snapshot_send_failures) */
  snapshotsSent = 0;
  snapshotsBeingSent = 0;
  snapshotSendFailures = 0;
  /** (snapshot_receive_success, snapshot_receive_inflights_total, snapshot_receive_failures) */
  snapshotsReceived = 0;
  snapshotsBeingReceived = 0;
  snapshotReceiveFailures = 0;
}

/**
 * Limits the number of labels, because a caller can claim any id. Further labels share one set of
 * counters.
 */
const labelsMax = 1_024;
const otherLabel = "OTHER";

/** Counters by label. A label is a member's hex id, or the address of an unknown caller. */
export class TransportCounters {
  readonly #byLabel = new Map<string, PeerCounters>();

  of(label: string): PeerCounters {
    const known = this.#byLabel.get(label);
    if (known !== undefined) return known;
    if (this.#byLabel.size >= labelsMax && label !== otherLabel) return this.of(otherLabel);
    const counters = new PeerCounters();
    this.#byLabel.set(label, counters);
    return counters;
  }

  entries(): IterableIterator<[string, PeerCounters]> {
    return this.#byLabel.entries();
  }
}
