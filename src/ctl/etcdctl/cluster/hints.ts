// Advice that is printed on a line of its own after etcd's error.
import { errors } from "../../../core/errors/index.ts";

const hints: ReadonlyMap<string, string> = new Map([
  [
    errors.noSpace().message,
    "a member's database has reached its quota; make room with `etcdctl compaction REVISION` and " +
      "`etcdctl defrag --cluster`, then allow writes with `etcdctl alarm disarm`",
  ],
  [
    errors.corrupt().message,
    "a member's data differs from the others'; find it with `etcdctl alarm list` and " +
      "`etcdctl endpoint hashkv --cluster`",
  ],
]);

export function hintFor(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { cause } = error;
  if (!(cause instanceof Error)) return hints.get(error.message);
  // Extracts the cause from a call that timed out before it had a connection.
  const why = /desc = "(?:transport: )?(?:Error while dialing: )?(.*)"$/s.exec(cause.message)?.[1];
  return why === undefined ? undefined : `no endpoint could be reached: ${why.trim()}`;
}
