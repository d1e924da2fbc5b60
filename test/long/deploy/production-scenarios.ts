// The blocks of docs/production.md on three machines, and the `docker run` line of docs/deploy.md.
// running.test.ts starts this file in new namespaces, with the unpacked image, which lies beside the release.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fencesOf } from "../../../tools/manual/markdown.ts";
import { run } from "../../e2e/command.ts";
import { Container } from "../../package/container.ts";
import { projectRoot } from "../../project-root.ts";
import { untilTrue } from "../../until.ts";
import { Network } from "./network.ts";

const [bundle = "", folder = ""] = process.argv.slice(2);
const network = new Network(folder);
const blocksOf = (page: string): string[] =>
  fencesOf(readFileSync(join(projectRoot, page), "utf8")).map(({ body }) => body);

/** Gives a machine system folders of its own, and a `systemctl` that runs the unit as systemd would. */
const newMachine = String.raw`
mkdir $HOME; mount -t tmpfs none $HOME; cp -a /etc $HOME; mount --bind $HOME/etc /etc
rm -rf /etc/etcd; sed -i '/^etcd:/d' /etc/passwd /etc/shadow /etc/group /etc/gshadow
for path in /opt /usr/local/bin /var/lib /var/cache /var/log; do mount -t tmpfs -o mode=755 none $path; done
systemctl() {
  [ $1 = enable ] || return 0
  setting() { sed -n "s/^$1=-\?//p" /etc/systemd/system/etcd.service; }
  user=$(setting User)
  install -d -o $user -m 700 /var/lib/$(setting StateDirectory) /var/cache/$(setting CacheDirectory)
  cd /
  exec env -i PATH=/usr/bin:/bin $(setting Environment) $(cat $(setting EnvironmentFile)) \
    setpriv --reuid=$user --regid=$user --clear-groups $(setting ExecStart)
}
`;

const onWorkstation = (commands: string) =>
  run("bash", ["-ec", `PATH=${projectRoot}/bin:$PATH\n${commands}`], { directory: folder });

await test("three machines that follow the production setup form a cluster with mTLS", async (t) => {
  const machines = [network.attach(), network.attach(), network.attach()];
  const [certificates = "", install = "", start = "", check = ""] = blocksOf(
    "docs/production.md",
  ).map((block) =>
    block.replaceAll(/10\.0\.0\.(\d)/g, (_, digit: string) => machines[Number(digit) - 1]!.address),
  );
  const archives = join(dirname(bundle), "release/*.tar.gz");
  const made = await onWorkstation(`${certificates}\ncp ${archives} .`);
  assert.equal(made.code, 0, made.stderr);

  for (const [at, { address, path }] of machines.entries()) {
    const steps = install.replace(/^name=.*/, `name=m${at + 1} ip=${address}`) + start;
    const command = [`--net=${path}`, "unshare", "--mount", "bash", "-ec", newMachine + steps];
    const env = { HOME: join(folder, address), PATH: "/usr/sbin:/usr/bin:/sbin:/bin" };
    const machine = spawn("nsenter", command, { cwd: folder, env, stdio: "inherit" });
    const exited = once(machine, "exit");
    t.after(async () => {
      machine.kill("SIGKILL");
      await exited;
    });
  }

  const variables = check.replaceAll(/^(?!export).*\n/gm, "");
  await untilTrue("all members are healthy", async () => {
    return (await onWorkstation(`${variables}etcdctl endpoint health`)).code === 0;
  });
  // The doctor may warn about the disk of a busy machine.
  const checked = await onWorkstation(check);
  assert.match(checked.stderr, /^members +ok[^]*^data +ok[^]*^certificates +ok/m, checked.stdout);

  const url = `https://${machines[0]!.address}:2380/version`;
  const peer = `nsenter --net=${machines[1]!.path} curl -sf --cacert ca.crt ${url}`;
  assert.equal((await onWorkstation(`${peer} --cert m2.crt --key m2.key`)).code, 0);
  assert.notEqual((await onWorkstation(`${peer} --cert admin.crt --key admin.key`)).code, 0);
});

await test("the container of `docker run` serves other hosts, and its volume keeps the keys", async () => {
  const line = blocksOf("docs/deploy.md").find((block) => block.startsWith("docker run"))!;
  const [, target = "", words = ""] = /-v \S+:(\S+)[^]*quorate:\S+ ([^]*)/.exec(line)!;
  const command = words.split(/[\s\\]+/).filter(Boolean);
  const volume = join(folder, "volume");
  mkdirSync(volume);
  using attachment = network.attach();
  for (const [call, prints] of [
    ["put a 1", "OK\n"],
    ["get a", "a\n1\n"],
  ]) {
    const options = { command, volumes: { [target]: volume }, network: attachment.path };
    await using container = new Container(bundle, options);
    await container.logs();
    const done = await onWorkstation(`etcdctl --endpoints ${attachment.address}:2379 ${call}`);
    assert.equal(done.stdout, prints, done.stderr);
    await container.end("TERM");
  }
});
