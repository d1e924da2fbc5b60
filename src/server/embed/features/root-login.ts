// Decides whether a member enables auth when it starts, and with which root password.
//
// With --quorate-root-password-file, auth is enabled at every start. The environment variables of
// Bitnami's image, ETCD_ROOT_PASSWORD and ETCD_ROOT_PASSWORD_FILE, apply only the first time that
// Quorate starts on a data directory. Otherwise a restart could enable auth on a store that has
// been serving without it, and lock out its clients.
//
// The first start may end before auth is enabled, for example for lack of a quorum. It therefore
// creates the marker file member/enable-auth, and later starts keep trying while that file exists.
import { join } from "node:path";
import { type Disk, type Log, unlinkIfThere } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { checkedPassword, enableAuth, readRootPassword } from "./root-password.ts";
import { isInitialized } from "../../start/index.ts";

export interface RootLogin {
  /**
   * Creates the marker file if this is the first start. Call it after the data directory has been
   * locked and has passed the startup checks, so that a refused directory is left unchanged.
   */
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
  // Every release of Quorate writes db.sum, the database's page checksums, and etcd does not. If
  // the file is missing, Quorate has not run on this directory.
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
