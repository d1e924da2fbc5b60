// Records a release's setup folder, its machine files, and a machine with an unfinished restore.
// test/released/README.md describes the files.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { unpack } from "../../test/released/released-data.ts";
import { scratchMachine } from "../../test/released/scratch-machine.ts";
import { output } from "./installed.ts";

const install = "quorate install current/m1.setup";
const retain = (age: string): string =>
  `quorate init --folder current --set quorate-backup-retention-age=${age}`;

/** `folder` must already have the release's backups and its providers' file. */
export async function recordSetup({
  installed,
  folder,
  scratch,
}: Record<"installed" | "folder" | "scratch", string>): Promise<void> {
  const home = join(scratch, "setup");
  const machine = scratchMachine(home, installed);
  await unpack(join(folder, "backups.tar.gz"), join(home, "lib/etcd/backups"), "encrypted");
  cpSync(join(folder, "backup.key"), join(home, "current/backup.key"));
  cpSync(join(folder, "providers.yaml"), join(home, "providers.yaml"));
  // The pause dates the later files apart from the CA, as in a real setup.
  await machine.paste(`quorate init --folder current m1=127.0.0.1 m2=127.0.0.2 m3=127.0.0.3 --dir /var/lib/etcd/backups --auth-providers providers.yaml
    ${install}; cp -a /etc/etcd first-install; sleep 3`);
  await machine.paste(`${retain("1d")}; ${install}; cp -a current outdated`);
  await machine.paste(`${retain("7d")}; ${install}; quorate certs renew --all --folder outdated`);
  const restore = await machine.attempt("quorate recover restore --at 20 --yes");
  assert.ok(!restore.isOk && restore.output.includes("[3/3] start"), restore.output);
  // This format keeps the exact modification time of the restored database.
  const tar = [
    "--format=posix",
    "--owner=0",
    "--group=0",
    "--numeric-owner",
    "--sparse",
    "--exclude=setup/bin",
  ];
  output("tar", [...tar, "-czf", join(folder, "setup.tar.gz"), "setup"], scratch);
}
