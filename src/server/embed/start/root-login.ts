// Decides with which password, if any, a start enables auth.
//
// --quorate-root-password-file does so at every start. ETCD_ROOT_PASSWORD and
// ETCD_ROOT_PASSWORD_FILE, which are those of Bitnami's image, count only at Quorate's first start
// on a data directory. A store that Quorate has served therefore keeps its auth as it is. The first
// start may end before auth is enabled, for example without a quorum. So it leaves the file
// member/enable-auth, and later starts continue the job.
import { join } from "node:path";
import { type Disk, type Log, unlinkIfThere } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { checkedPassword, enableAuth, readRootPassword } from "../features/root-password.ts";
import { isInitialized } from "./cluster.ts";

export interface RootLogin {
  /** Call this once the data directory is locked and accepted. */
  remember(): void;
  /** Calls `ready` when clients may be served. */
  enable(member: EtcdMember, ready: () => void): void;
}

/** Call this before the database is opened. @throws when a password is needed, and is unusable. */
export function readRootLogin(config: Config, disk: Disk, log: Log): RootLogin {
  const fromFlag = readRootPassword(config.rootPasswordFile);
  if (config.rootPasswordVariable === undefined || fromFlag !== undefined)
    return { remember: () => {}, enable: (member, ready) => enableAuth(member, fromFlag, ready) };
  const { name, value } = config.rootPasswordVariable;
  const folder = join(config.dataDirectory, "member");
  const mark = join(folder, "enable-auth");
  // A member that joins a cluster does not decide on its auth.
  const joins = config.initialClusterState === "existing" && !isInitialized(config, disk);
  // Every release of Quorate writes db.sum.
  const isFirstStart = !joins && disk.stat(join(folder, "db.sum")) === undefined;
  const isDue = isFirstStart || disk.stat(mark) !== undefined;
  const read = name.endsWith("_FILE") ? readRootPassword : checkedPassword;
  const password = isDue ? read(value, name) : undefined;
  return {
    remember: () => {
      if (!isFirstStart) return;
      disk.open(mark, { create: true }).close();
      disk.syncDirectoryNow(folder);
    },
    enable: (member, ready) =>
      enableAuth(member, password, () => {
        if (isDue) {
          unlinkIfThere(disk, mark);
          disk.syncDirectoryNow(folder);
        } else if (!member.auth.isEnabled) {
          log.warn(
            `${name} applies only at the first start, so authentication remains off and anyone can read and ` +
              "write; use --quorate-root-password-file to enable authentication",
          );
        }
        ready();
      }),
  };
}
