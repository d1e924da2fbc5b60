// backup/flags: the table of backup flags. `quorate backup` uses these names as they are, and a
// member uses them with the prefix `quorate-backup-`. It is a separate entry point so that parsing
// flags does not load the rest of the module.

export interface BackupFlag {
  readonly name: string;
  readonly kind: "string" | "bool";
  readonly initial: string;
  readonly usage: string;
}

/** Returns the value of a flag of this table as text. */
export type FlagText = (name: string) => string;

const text = (name: string, usage: string, initial = ""): BackupFlag => ({
  name,
  kind: "string",
  initial,
  usage,
});
const bool = (name: string, usage: string, initial = false): BackupFlag => ({
  name,
  kind: "bool",
  initial: String(initial),
  usage,
});

/** Where backups are kept. */
export const storeFlags: readonly BackupFlag[] = [
  text("dir", "Directory in which backups are stored."),
  bool("s3", "Use S3-compatible storage; implied if a bucket is set."),
  text("s3-endpoint", "S3 host or URL, such as s3.eu-west-1.amazonaws.com."),
  text("s3-bucket", "Existing bucket in which backups are stored."),
  text("s3-folder", "Folder in the bucket."),
  text("s3-region", "Region of the bucket; from the endpoint or AWS_REGION by default."),
  text("s3-bucket-lookup-type", "How the bucket is addressed: auto, dns or path.", "auto"),
  text("s3-access-key", "Access key; AWS_ACCESS_KEY_ID by default."),
  text("s3-secret-key", "Secret key; AWS_SECRET_ACCESS_KEY by default."),
  text("s3-session-token", "Session token; AWS_SESSION_TOKEN by default."),
  text("s3-credentials-file", "AWS credentials file; it is read for every request."),
  bool("s3-instance-role", "Without other credentials, use the role of the EC2 instance."),
  text("s3-sse", "Server-side encryption: AES256, aws:kms or aws:kms:dsse."),
  text("s3-sse-kms-key-id", "KMS key for server-side encryption; it implies aws:kms."),
  text("s3-endpoint-ca", "CA file for S3; the system's CAs and AWS_CA_BUNDLE by default."),
  bool("s3-skip-ssl-verify", "Do not verify the S3 server's certificate."),
  bool("s3-insecure", "Use HTTP if the endpoint has no scheme."),
  text("s3-timeout", "Timeout for an S3 request that makes no progress.", "30s"),
  text(
    "encryption-key-file",
    "File of 32-byte keys, one per line; the first encrypts new backups.",
  ),
  text("compression", "How new objects are compressed: brotli or none.", "brotli"),
  text("scratch-dir", "Temporary directory; needs the database's size, or twice that to restore."),
];

/** How long backups are kept. The backup storage records these, so they have no default of their own. */
export const retentionFlags: readonly BackupFlag[] = [
  text(
    "snapshot-retention",
    "How many snapshots are kept; 0 keeps all. The storage remembers it, and starts with 5.",
  ),
  text("retention-age", "Also keep all restore points for this long, such as 30d; 0 turns it off."),
  text(
    "timeline-retention-age",
    "Delete other timelines this long after their last write; 0 never does.",
  ),
];

/** When backups are written, and how long they are kept. */
export const policyFlags: readonly BackupFlag[] = [
  text(
    "snapshot-schedule-cron",
    "When snapshots are taken: cron in UTC, or @every 6h.",
    "0 */12 * * *",
  ),
  ...retentionFlags,
  text("interval", "How often changes are uploaded.", "500ms"),
];

/** All the backup flags of a member. */
export const backupMemberFlags: readonly BackupFlag[] = [
  ...storeFlags,
  ...policyFlags,
  /**
   * Members without data do not bootstrap a cluster if they find a backup with their names. They
   * [wait](backup.md#the-bootstrap-guard) for a restore, or for `quorate backup acknowledge`.
   */
  bool(
    "guard-bootstrap",
    "Do not bootstrap an empty cluster if these members have a backup.",
    true,
  ),
];

export const memberFlagPrefix = "quorate-backup-";
