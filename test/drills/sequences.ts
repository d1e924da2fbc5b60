// The slow drills of test/long: each loss twice in a row, the second time with kills, on every layout.
import assert from "node:assert/strict";
import {
  agree,
  backedUp,
  follow,
  killAt,
  powerOff,
  powerOnEmpty,
  refuses,
  restoredBy,
  withKills,
} from "./recover.ts";
import type { Drills, Site } from "./site.ts";

const [disk, quorum, restore] = ["disk", "quorum --lost m2,m3", "restore"].map(
  (words) => `quorate recover ${words}`,
) as [string, string, string];

/** The first round is whole. The second is killed in each step. */
const rounds = (steps: number): number[][] => [
  [],
  Array.from({ length: steps }, (_, at) => at + 1),
];

const noLeader = (site: Site): Promise<string> => site.doctor(/^critical: there is no leader/m);

export const sequences: Drills = {
  "a lost disk, twice": async (site) => {
    const [, m2, m3] = site.machines;
    for (const kills of rounds(3)) {
      await m3.paste("systemctl stop etcd");
      await m2.paste("systemctl stop etcd");
      await refuses(m3, disk, /the other members have no quorum/);
      await m2.paste("systemctl start etcd");
      await withKills(m3, disk, kills);
      await site.writer.more();
      assert.match(await agree(m3, disk), /there is nothing to do/);
      await m3.paste("ls /var/lib/etcd/aside.*/member/snap/db");
      await site.isRecovered();
    }
  },

  "a lost quorum, twice": async (site) => {
    const [m1, ...others] = site.machines;
    for (const kills of rounds(4)) {
      await site.lead(m1);
      await powerOff(others);
      await noLeader(site);
      const output = await withKills(m1, quorum, kills);
      await m1.paste(
        "! grep -i force /etc/etcd/etcd.conf; ls /var/lib/etcd/aside.*/member/snap/db",
      );
      await site.writer.more();
      assert.match(await agree(m1, quorum), /There is nothing to do here/);
      await powerOnEmpty(others);
      await follow(site, output, others);
      await site.isRecovered();
      assert.match(await agree(m1, quorum), /There is nothing to do here.\n$/);
    }
  },

  "a force that is killed, and the lost members return": async (site) => {
    const [m1, ...others] = site.machines;
    await site.lead(m1);
    await powerOff(others);
    await noLeader(site);
    await killAt(m1, `${quorum} --yes`, "\\[1/");
    for (const machine of others) await machine.powerOn();
    await site.writer.more();
    await refuses(m1, quorum, /the cluster has a quorum/);
    await m1.paste("systemctl stop etcd; systemctl start etcd");
  },

  "a partition that is taken for a loss": async (site) => {
    const [m1, m2, m3] = site.machines;
    const routes = (verb: string) =>
      m1.paste(`ip route ${verb} blackhole ${m2.ip}; ip route ${verb} prohibit ${m3.ip}`);
    await site.lead(m2);
    await routes("add");
    await site.doctor(/m1 .*(?:cut off|no leader|without a leader)/);
    await site.writer.more();
    for (const command of [`${quorum} --accept-loss`, `${restore} --lost m2,m3`])
      await refuses(m1, `${command} --again`, /this is a network partition/);
    await routes("del");
  },

  "a restore to the wrong moment, and one to the right": async (site) => {
    const { machines, writer } = site;
    const [m1, ...others] = machines;
    await writer.stop();
    const right = await backedUp(site);
    await writer.more();
    await writer.stop();
    const wrong = await backedUp(site);
    const rehearsed = await m1.paste("quorate recover --rehearse");
    assert.match(rehearsed, new RegExp(`^restored revision ${wrong} `, "m"));
    for (const [round, kills] of rounds(3).entries()) {
      const command = `${restore} --at ${[wrong, right][round]}`;
      const highest = Math.max(...writer.record.values());
      await refuses(m1, command, /first run systemctl stop etcd on m2, m3/);
      for (const machine of others) await machine.paste("systemctl stop etcd");
      const output = await withKills(m1, command, kills);
      const { revision, begins } = restoredBy(output);
      assert.deepEqual([revision, begins > highest], [[wrong, right][round], true]);
      const given = [...writer.record].filter(([, own]) => own > revision).map(([key]) => key);
      writer.forgetAfter(revision);
      await follow(site, output, others);
      await site.isRecovered();
      await writer.stop();
      assert.match(await agree(m1, command), /This restore was done/);
      await using etcd = site.connect("root", machines);
      for (const key of given) assert.equal(await etcd.count(key), 0);
    }
  },

  "a restore that is killed during its start and forgotten, and then another loss": async (
    site,
  ) => {
    const { machines, writer } = site;
    const [m1, ...others] = machines;
    await writer.stop();
    await backedUp(site);
    for (const machine of machines) await machine.paste("systemctl stop etcd");
    await killAt(m1, `${restore} --yes`, "\\[3/");
    await m1.paste("systemctl stop etcd; rm -r /var/lib/etcd/*");
    const output = await agree(m1, restore);
    assert.match(output, /^restored revision/m);
    await follow(site, output, others);
  },

  "a restore from a backup that is behind the member's own disk": async (site) => {
    const [m1] = site.machines;
    await site.admin(`(unset \${!QUORATE_BACKUP_S3*}; quorate backup save --dir behind)`);
    await site.writer.more();
    for (const machine of site.machines) await machine.paste("systemctl stop etcd");
    const command = `${restore} --dir ${site.workstation.home}/behind`;
    await refuses(m1, command, /m1 has \d+ revisions that the backup lacks/);
    assert.match(await m1.paste(`${command} --accept-loss --dry-run`), /m1 itself has revision/);
    for (const machine of site.machines) await machine.paste("systemctl start --no-block etcd");
  },

  "a new backup key, and a restore on a machine that lacks it": async (site) => {
    const { machines, writer } = site;
    const [m1] = machines;
    await site.admin(
      "cp backup.key old.key; (openssl rand -hex 32; cat old.key) > backup.key; quorate init",
    );
    for (const machine of machines)
      assert.match(await site.update(machine), /write .*backup.key[^]*restart/);
    await writer.more();
    await writer.stop();
    await backedUp(site);
    for (const machine of machines) await machine.paste("systemctl stop etcd");
    await m1.paste("cp /etc/etcd/backup.key both.key; tail -1 both.key > /etc/etcd/backup.key");
    await refuses(m1, `${restore} --again`, /encrypted with a key that is not in the key file/);
    await m1.paste("cat both.key > /etc/etcd/backup.key");
    for (const machine of machines) await machine.paste("systemctl start --no-block etcd");
  },

  "a restore from a spare snapshot, whose store has not seen the cluster's revisions": async (
    site,
  ) => {
    const { machines, writer } = site;
    const [m1, ...others] = machines;
    await writer.stop();
    await site.admin(`(unset \${!QUORATE_BACKUP_S3*}; quorate backup save --dir spare)`);
    const spare = `${restore} --dir ${site.workstation.home}/spare`;
    let highest = 0;
    for (const command of [`${restore} --again`, spare]) {
      await backedUp(site);
      for (const machine of machines) await machine.paste("systemctl stop etcd");
      await m1.paste("rm -r /var/lib/etcd/*");
      const output = await agree(m1, command);
      const { begins } = restoredBy(output);
      assert.ok(begins > highest, output);
      highest = begins;
      await follow(site, output, others);
    }
  },

  "an install that is killed, on a new machine": async (site) => {
    const [, , m3] = site.machines;
    await site.unpack(m3);
    const install = "quorate-*/bin/quorate install m3.setup";
    for (const line of ["copy", "write /etc/etcd/ca.crt", "run systemctl daemon-reload"])
      await killAt(m3, install, line);
    await m3.paste(`${install}; test -e /etc/systemd/etcd.enabled || systemctl is-enabled etcd`);
    await agree(m3, disk);
  },
};
