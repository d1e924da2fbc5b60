// Starts a member's backup. Its code is loaded only if a flag enables it.
import type { Log } from "../../io/host/index.ts";
import type { MemberBackup } from "../backup/index.ts";
import type { Config } from "../config/index.ts";
import type { MemberRun } from "./member-run.ts";

export async function loadBackup(
  { backup, dataDirectory }: Config,
  run: MemberRun,
  log: Log,
): Promise<MemberBackup | undefined> {
  if (backup === undefined) return undefined;
  const { memberBackup } = await import("../backup/index.ts");
  const text = (name: string): string => backup[name]!;
  return run.owned(
    memberBackup({ text, environment: process.env, host: run.host, log, dataDirectory }),
  );
}
