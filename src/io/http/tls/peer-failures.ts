// Remembers the handshakes with peers that failed over a certificate, for the metrics.
import { splitHostPort } from "../../../base/index.ts";
import { CertificateError, dialError } from "../../x509/index.ts";
import { withoutTime } from "./file-check.ts";
import type { Rejection } from "./tls-acceptor.ts";

export interface PeerFailure {
  /** "to" if this member dialled. */
  readonly direction: "to" | "from";
  readonly host: string;
  readonly reason: string;
}

/** Members dial again within seconds, so a cause that has not recurred for this long is gone. */
const recentMs = 15_000;
/**
 * Limits on what is remembered, because unauthenticated clients control the hosts and part of the
 * reasons.
 */
const peerFailuresMax = 16;
const reasonLengthMax = 200;

export class PeerFailures {
  count = 0;
  readonly #nowMs: () => number;
  /** The last failure for each direction and host, the oldest first. */
  readonly #last = new Map<string, PeerFailure & { readonly atMs: number }>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get recent(): PeerFailure[] {
    return [...this.#last.values()].filter(({ atMs }) => this.#nowMs() - atMs < recentMs);
  }

  /** Takes any error of a call to a peer. */
  noteDial(host: string, error: Error): void {
    const translated = dialError(error);
    if (error instanceof CertificateError || translated !== error)
      this.#add("to", host, translated);
  }

  /** Port scans, probes and the doctor present no certificate, so they are not recorded. */
  noteRejection({ error, names, remoteAddress }: Rejection): void {
    if (names !== undefined || error instanceof CertificateError)
      this.#add("from", splitHostPort(remoteAddress).host, error);
  }

  #add(direction: PeerFailure["direction"], host: string, { message }: Error): void {
    this.count++;
    const key = `${direction} ${host}`;
    const reason = withoutTime(message).slice(0, reasonLengthMax);
    this.#last.delete(key);
    this.#last.set(key, { direction, host, reason, atMs: this.#nowMs() });
    if (this.#last.size > peerFailuresMax) this.#last.delete(this.#last.keys().next().value!);
  }
}
