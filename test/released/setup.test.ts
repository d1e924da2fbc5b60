// Today's commands work on the setup folders, machine files and unfinished recoveries of earlier releases.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import type { Shell } from "../drills/shell.ts";
import { projectRoot } from "../support/project-root.ts";
import { openedReleases, releasesSince, unpack } from "./released-data.ts";
import { lacksNamespaces as skip, scratchMachine } from "./scratch-machine.ts";

/** The commands run one day after the recording, so that its certificates never expire. */
async function machineOf(context: TestContext, archive: string): Promise<Shell> {
  const home = mkdtempSync(join(tmpdir(), "quorate-released-setup-"));
  context.after(() => rmSync(home, { recursive: true }));
  await unpack(archive, home);
  const machine = scratchMachine(home, projectRoot);
  const offsetMs =
    Math.round(statSync(join(home, "current/ca.crt")).mtimeMs) + 86_400_000 - Date.now();
  writeFileSync(
    join(home, "clock.cjs"),
    `const { now } = Date; Date.now = () => now() + ${offsetMs};`,
  );
  const wrapper =
    '#!/bin/sh\nNODE_OPTIONS="--require $HOME/clock.cjs" exec /opt/quorate/bin/quorate "$@"';
  writeFileSync(join(home, "bin/quorate"), wrapper, { mode: 0o755 });
  return machine;
}

const renew = (folder: string): string =>
  `quorate certs renew --all --folder ${folder}; quorate install ${folder}/m1.setup`;
const hasRetention = (age: string): string => `grep RETENTION_AGE=${age} /etc/etcd/etcd.conf`;

for (const release of openedReleases) {
  const { version } = release;
  const archive = release.path("setup.tar.gz");
  /** The first recording has no versions, and no record of its restore next to the data. */
  const hasVersions = version !== "0.5.0-second";
  if (hasVersions && !existsSync(archive)) continue;

  test(
    `a setup folder of ${version} renews without a restart, and changes a setting`,
    { skip },
    async (context) => {
      const machine = await machineOf(context, archive);
      assert.doesNotMatch(await machine.paste(renew("current")), /restart/);
      await machine.paste(`cmp current/m1.crt /etc/etcd/m1.crt; cmp first-install/ca.crt /etc/etcd/ca.crt
      quorate init --folder current --set quorate-backup-retention-age=90d
      quorate install current/m1.setup; ${hasRetention("90d")}`);
    },
  );

  test(
    `a pending change of ${version} installs, also after a renewal`,
    { skip },
    async (context) => {
      const machine = await machineOf(context, archive);
      const renewal = hasVersions ? renew("outdated") : `${renew("outdated")} --allow-older`;
      for (const command of ["quorate install outdated/m1.setup", renewal])
        await machine.paste(
          `rm -r etc/etcd; cp -a first-install etc/etcd; ${command}; ${hasRetention("1d")}`,
        );
    },
  );

  test(
    `an outdated folder of ${version} does not undo a reset, and can be rebuilt`,
    { skip },
    async (context) => {
      const machine = await machineOf(context, archive);
      const { isOk, output } = await machine.attempt(renew("outdated"));
      assert.ok(!isOk && output.includes("is 7d on this machine, and 1d in the file"), output);
      await machine.paste(`cp -a /etc/etcd rebuilt; cp outdated/ca.key rebuilt; quorate init --folder rebuilt
      ${renew("rebuilt")}; ${hasRetention("7d")}`);
    },
  );

  test(
    `an unfinished restore of ${version} keeps its data, and does not affect the next loss`,
    { skip },
    async (context) => {
      const machine = await machineOf(context, archive);
      const restore = "quorate recover restore --dry-run";
      const { output } = await machine.attempt(`${restore} --at 20`);
      const resumed = /This restore was done[^]*systemctl start|has put its data in place/;
      assert.match(output, hasVersions ? resumed : /move its files to \S+aside/);
      await machine.paste("rm -r lib/etcd/data");
      assert.match(await machine.paste(`${restore} --at 20`), /restore revision 20 into/);
      assert.match(await machine.paste(restore), /restore revision 27 into/);
    },
  );
}

for (const release of releasesSince("0.11.0")) {
  test(`a setup folder of ${release.version} keeps its providers`, { skip }, async (context) => {
    const machine = await machineOf(context, release.path("setup.tar.gz"));
    await machine.paste(`rm /etc/etcd/providers.yaml; ${renew("current")}
      cmp providers.yaml /etc/etcd/providers.yaml; grep AUTH_PROVIDERS /etc/etcd/etcd.conf`);
  });
}
