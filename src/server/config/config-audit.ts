// The flags of the audit log.
import type { AuditOptions } from "../audit/index.ts";

export function readAudit(text: (name: string) => string): AuditOptions | undefined {
  const path = text("quorate-audit-log");
  if (path === "") return undefined;
  const positive = (name: string): number => {
    if (Number(text(name)) < 1) throw new Error(`--${name} must be at least 1`);
    return Number(text(name));
  };
  return {
    path,
    fileBytesMax: positive("quorate-audit-log-maxsize") * 1024 * 1024,
    backupsMax: positive("quorate-audit-log-maxbackup"),
  };
}
