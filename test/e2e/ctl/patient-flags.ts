import { patienceMs } from "../../patience.ts";

/** Replaces etcdctl's limits of a few seconds, which a busy machine exceeds. Later flags override these. */
export const patientFlags = ["command", "dial", "keepalive"].map(
  (name) => `--${name}-timeout=${patienceMs}ms`,
);
