/** etcd's buckets, sorted. All exist from the first start, even if empty (storage/schema/bucket.go). */
export const bucketNames = [
  "alarm",
  "auth",
  "authRoles",
  "authUsers",
  "cluster",
  "key",
  "lease",
  "members",
  "members_removed",
  "meta",
] as const;

export type BucketName = (typeof bucketNames)[number];
