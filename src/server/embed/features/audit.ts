import { errorText } from "../../../base/index.ts";
import type { Host, Log } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { counter } from "../../metrics/index.ts";
import type { ServiceOptions } from "../../rpc/index.ts";
import type { ServerMetrics } from "./metrics.ts";

interface AuditDeps {
  readonly config: Config;
  readonly host: Host;
  readonly log: Log;
  readonly metrics: ServerMetrics;
}

interface Audit extends Pick<ServiceOptions, "wrap"> {
  close(): Promise<void>;
}

/** Without --quorate-audit-log nothing is loaded and no method is wrapped. */
export async function openAudit(
  { config, host, log, metrics }: AuditDeps,
  member: EtcdMember,
): Promise<Audit> {
  if (config.audit === undefined) return { close: () => Promise.resolve() };
  const { AuditFile, AuditLog } = await import("../../audit/index.ts");
  try {
    const file = new AuditFile(config.audit, { ...host, log });
    const audit = new AuditLog(member, file);
    member.leases.observeExpiries((id) => audit.expiring(id));
    const dropped = counter("quorate_audit_dropped_lines_total", "Lines the audit log has lost.");
    metrics.registry.add([dropped]);
    metrics.registry.feedValue(dropped.name, () => file.dropped);
    return { wrap: (path, handler) => audit.wrap(path, handler), close: () => file.close() };
  } catch (error) {
    throw new Error(`--quorate-audit-log needs a writable file: ${errorText(error)}`, {
      cause: error,
    });
  }
}
