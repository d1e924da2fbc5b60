// Runs a release's setup commands in namespaces, with directories of a test in place of the machine's.
// No member runs there. test/drills has real members.
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Shell } from "../drills/shell.ts";

const namespaces = ["--mount", "--net", ...(process.getuid?.() === 0 ? [] : ["--map-root-user"])];

export const lacksNamespaces =
  spawnSync("unshare", [...namespaces, "ip", "link", "set", "lo", "up"]).status !== 0 &&
  "needs iproute2, and root or user namespaces on Linux";

/** A restart succeeds at once. A start kills the caller, which leaves its recovery unfinished. */
const systemctl = `#!/bin/sh
case $* in
  *show*) test -e /opt/started && echo ActiveState=active || echo ActiveState=inactive; echo MainPID=0 ;;
  *restart*) touch /opt/started ;;
  start*) kill -9 $PPID ;;
esac`;

const boot = `ip link set lo up
mount --bind "$HOME/etc" /etc
mount --bind "$HOME/lib" /var/lib
mount -t tmpfs none /opt
mount -t tmpfs none /usr/local/bin
ln -s "$0" /opt/quorate
exec "$@"`;

/** `home` has the machine's /etc and /var/lib, as `etc` and `lib`. Each block begins with a stopped unit. */
export function scratchMachine(home: string, release: string): Shell {
  for (const path of ["bin", "etc/systemd/system", "lib/etcd"])
    mkdirSync(join(home, path), { recursive: true });
  writeFileSync(join(home, "bin/systemctl"), systemctl, { mode: 0o755 });
  // A user namespace has only one user id.
  writeFileSync(join(home, "etc/passwd"), "etcd:x:0:0::/:/bin/false\n");
  const path = [join(home, "bin"), join(release, "bin"), dirname(process.execPath)].join(":");
  return new Shell(home, path, () => ["unshare", ...namespaces, "sh", "-ec", boot, release]);
}
