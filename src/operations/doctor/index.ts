// operations/doctor: examines a cluster, ours or Go's, and says what to do. It changes nothing.
export { backupFindings, type MemberMetrics } from "./backup-findings.ts";
export { fileCertificateFindings, servedCertificateFindings } from "./certificate-findings.ts";
export { alarmsOf, clusterFindings } from "./cluster-findings.ts";
export { type Finding, severities } from "./finding.ts";
export { type ConfiguredMember, flagFindings } from "./flag-findings.ts";
export { memberFindings } from "./member-findings.ts";
