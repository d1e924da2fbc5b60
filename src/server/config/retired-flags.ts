// Flags that etcd 3.7 has removed, and their replacements.
import { flagTable } from "./flag-table.ts";

export const successors: Readonly<Record<string, string>> = {
  "experimental-stop-grpc-service-on-defrag": "feature-gates=StopGRPCServiceOnDefrag=true",
  "experimental-initial-corrupt-check": "feature-gates=InitialCorruptCheck=true",
  "experimental-compact-hash-check-enabled": "feature-gates=CompactHashCheck=true",
  "experimental-txn-mode-write-with-shared-buffer":
    "feature-gates=TxnModeWriteWithSharedBuffer=true",
  "experimental-enable-lease-checkpoint": "feature-gates=LeaseCheckpoint=true",
  "experimental-enable-lease-checkpoint-persist":
    "feature-gates=LeaseCheckpoint=true,LeaseCheckpointPersist=true",
  "experimental-set-member-localaddr": "feature-gates=SetMemberLocalAddr=true",
  "experimental-snapshot-catch-up-entries": "snapshot-catchup-entries",
  discovery: "discovery-token and --discovery-endpoints",
  debug: "log-level=debug",
};

/** Advice for a flag that etcd has removed, or that other servers have; undefined for others. */
export function retiredFlag(name: string): string | undefined {
  if (flagTable.has(`quorate-${name}`)) return `did you mean --quorate-${name}?`;
  if (["port", "host", "listen", "bind"].includes(name)) {
    return "set the address with --listen-client-urls=http://HOST:PORT and --advertise-client-urls";
  }
  const plain = name.replace(/^experimental-/, "");
  const successor =
    successors[name] ?? (plain !== name && flagTable.has(plain) ? plain : undefined);
  if (successor !== undefined) return `etcd 3.7 has --${successor} for it`;
  return name.startsWith("enable-v2") ? "etcd 3.7 has no API v2: leave the flag out" : undefined;
}
