// backup/flags: the settings of a backup as a table. `quorate backup` takes these names as they are, and a
// member takes them with the prefix `quorate-backup-`. This entry point loads nothing else.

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
const bool = (name: string, usage: string): BackupFlag => ({
  name,
  kind: "bool",
  initial: "false",
  usage,
});

/** Where backups are kept. */
export const storeFlags: readonly BackupFlag[] = [
  text("dir", "Folder that holds the backups."),
  bool("s3", "Keep backups in an S3-compatible store; a bucket implies it."),
  text("s3-endpoint", "Host or URL of the store, such as s3.eu-west-1.amazonaws.com."),
  text("s3-bucket", "Bucket that holds the backups; it must exist."),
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
  text("s3-endpoint-ca", "CA file of the store; the system's CAs and AWS_CA_BUNDLE by default."),
  bool("s3-skip-ssl-verify", "Do not verify the certificate of the store."),
  bool("s3-insecure", "Use HTTP for an endpoint that names no scheme."),
  text("s3-timeout", "How long a request to the store may make no progress.", "30s"),
  text("encryption-key-file", "File with keys of 32 bytes, one a line; the first encrypts."),
  text("compression", "How new objects are compressed: brotli or none.", "brotli"),
  text("scratch-dir", "Folder with room for one copy of the database; two for a restore."),
];

/** How long backups are kept. */
export const retentionFlags: readonly BackupFlag[] = [
  text("snapshot-retention", "How many snapshots are kept; 0 keeps all.", "5"),
  text("retention-age", "Also keep every moment of this much time, such as 720h or 30d."),
  text("timeline-retention-age", "Delete other timelines this long after their last write."),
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

/** All that a member takes. */
export const backupMemberFlags: readonly BackupFlag[] = [
  ...storeFlags,
  ...policyFlags,
  /**
   * Empty members that find a backup of their own names in the store bootstrap no cluster. They
   * [wait](backup.md#the-bootstrap-guard) for a restore, or for `quorate backup acknowledge`.
   */
  bool("guard-bootstrap", "Bootstrap no empty cluster over a backup of these members."),
];

export const memberFlagPrefix = "quorate-backup-";
