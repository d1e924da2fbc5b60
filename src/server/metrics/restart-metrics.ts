// Metrics that tell whether the member would come back after a restart.
import type { PeerFailures } from "../../io/http/index.ts";
import { counter, gauge } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";

export interface FileProblem {
  /** The flag that names the file. */
  readonly flag: string;
  /** The member itself cannot use the file, or its peers would refuse it. */
  readonly effect: "unusable" | "refused";
  readonly reason: string;
}

/** The files that a start reads, as they are now. */
export interface StartFiles {
  /** Call this before the others, which would otherwise wait for a file that hangs. */
  prepare(): Promise<void>;
  problems(): readonly FileProblem[];
  /** The fingerprints of the trusted CAs. */
  authorities(): readonly string[];
  ends(): readonly { readonly flag: string; readonly endMs: number }[];
}

/** The doctor shows the labels' texts. */
export function addRestartMetrics(
  registry: MetricsRegistry,
  files: StartFiles,
  failures: PeerFailures,
): void {
  registry.prepare = () => files.prepare();
  const rejected = "Number of problems in files that are read at startup, such as certificates.";
  registry.addValue(gauge("quorate_rejected_files", rejected), () => files.problems().length);
  registry.addSamples(
    gauge("quorate_rejected_file_info", "1 for each problem counted by quorate_rejected_files.", {
      labels: ["effect", "flag", "reason"],
    }),
    () =>
      files
        .problems()
        .map(({ effect, flag, reason }) => ({ labels: [effect, flag, reason], value: 1 })),
  );
  registry.addSamples(
    gauge(
      "quorate_tls_expiry_timestamp_seconds",
      "When the file given by this flag expires. For a CA file, when the CA in use expires.",
      { labels: ["flag"] },
    ),
    () => files.ends().map(({ flag, endMs }) => ({ labels: [flag], value: endMs / 1000 })),
  );
  registry.addSamples(
    gauge(
      "quorate_tls_trusted_ca_info",
      "1 for each CA that the member trusts for clients or peers.",
      { labels: ["sha256"] },
    ),
    () => files.authorities().map((fingerprint) => ({ labels: [fingerprint], value: 1 })),
  );
  const failed = "Handshakes with peers in which either side refused a certificate.";
  registry.addValue(counter("quorate_tls_peer_failures_total", failed), () => failures.count);
  registry.addSamples(
    gauge(
      "quorate_tls_peer_failure_info",
      "1 for each host with a failed peer handshake in the last 15 s.",
      {
        labels: ["direction", "host", "reason"],
      },
    ),
    () =>
      failures.recent.map(({ direction, host, reason }) => ({
        labels: [direction, host, reason],
        value: 1,
      })),
  );
}
