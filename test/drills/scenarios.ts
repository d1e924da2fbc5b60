// Follows docs/production.md, and then docs/recovery.md through each loss. run.ts starts this file in new
// namespaces, with a folder to work in, the set of drills, flags for `quorate init`, and words that choose drills.
import assert from "node:assert/strict";
import { join } from "node:path";
import { runsBulk, sampleOr } from "../support/bulk.ts";
import { untilTrue } from "../support/until.ts";
import { releases } from "./archives.ts";
import { growth, newCa } from "./changes.ts";
import { chores } from "./chores.ts";
import { configFile } from "./config-file.ts";
import { clone, moves } from "./copies.ts";
import { losses } from "./losses.ts";
import { mishaps } from "./mishaps.ts";
import { hasBlock, hasDrill } from "./parts.ts";
import { fires, startPrometheus, untilSeries } from "./prometheus.ts";
import { replays } from "./replay.ts";
import { returnAfterRestore, returns } from "./returns.ts";
import { sequences } from "./sequences.ts";
import { block, unusedBlocks } from "./shell.ts";
import { type Drills, Site } from "./site.ts";

const [folder = "", set, initFlags = "", ...words] = process.argv.slice(2);
const site = new Site(folder);
const { machines, workstation } = site;

async function drill(name: string, work: (site: Site) => Promise<void>): Promise<void> {
  const startMs = performance.now();
  console.log(`begun: ${name}`);
  await work(site);
  await site.isRecovered();
  console.log(`passed in ${Math.round((performance.now() - startMs) / 1000)} s`);
}

async function setUp(): Promise<void> {
  await site.prepare(initFlags);
  for (const machine of machines) await site.install(machine);
  let output = "";
  // The doctor may warn about the disk of a busy machine, so its exit code is not judged.
  await untilTrue("the backup is verified", async () => {
    ({ output } = await site.tryAdmin(block("3. Check the cluster and verify the backup 1")));
    return /(is healthy[^]*){3}matches the running cluster[^]*^restart +ok/m.test(output);
  }).catch(() => assert.fail(output));
  assert.doesNotMatch(output, /^\S+ +(unchecked|skipped)/m);
  await site.admin(block("4. Give an application access 1"));
  await site.writer.fill(1000);
  await checkAccess();
  const logs = await Promise.all(machines.map((each) => each.paste("cat /var/lib/etcd/audit.log")));
  assert.match(logs.join(""), /"user":"root".*"method":"UserGrantRole"/);

  startPrometheus(workstation.home, join(folder, "prometheus"));
  await untilSeries("up == 1 and on (job) job:quorate_cluster_expected", (count) => count === 3);
  await site.writer.more();
  await machines[2].paste(block("5. Turn on the alerts, and fire one 1"));
  await fires("MemberDown", machines[2].address);
  await machines[2].paste(block("5. Turn on the alerts, and fire one 2"));
  const rehearsal = await site.admin(block("6. Rehearse a restore 1"));
  assert.match(
    rehearsal,
    /: 1\d{3} keys, 0 leases, 2 users\nHashKV matches.*\na member served after/,
  );
  assert.equal(
    (await site.admin("ls s3/data/etcd/production | grep -c Z-")).trim(),
    "1",
    "one timeline",
  );
}

async function checkAccess(): Promise<void> {
  await using app = site.connect("app", machines);
  await assert.rejects(app.put("other", "x"), /permission denied/);
  const { address } = machines[0];
  const curl = (user: string, rest: string) =>
    workstation.attempt(`curl -sS --cacert ca.crt --cert ${user}.crt --key ${user}.key ${rest}`);
  assert.ok(!(await curl("root", `https://${address}:2380/version`)).isOk, "a user is no peer");
  await workstation.paste("quorate certs issue json --nameless");
  const login = `-d '{"name":"root","password":"'$(cat root.password)'"}'`;
  const request = `${login} https://${address}:2379/v3/auth/authenticate`;
  assert.match((await curl("json", request)).output, /"token"/);
  // The refusal may come before the body. Over HTTP/2, curl 7.88 then reports the stream's reset instead (RFC 9113 §8.1).
  assert.match((await curl("root", `--http1.1 ${request}`)).output, /CommonName/);
  // Python 3.13 verifies this strictly.
  await workstation.paste("openssl verify -x509_strict -CAfile ca.crt m1.crt app.crt json.crt");
}

async function upgrade(): Promise<void> {
  for (const machine of machines) {
    site.copyArchive(releases.next, machine);
    await machine.paste(block("Rolling upgrade 1", `release=${releases.next}`));
    const isLast = machine === machines[2];
    await site.doctor(
      isLast ? /^versions +ok/m : /^warning: members run different versions: .*Quorate 98/m,
      (output) => !/^critical/m.test(output),
    );
  }
}

/** CI has one drill for each of the commands that recover. */
function manualDrills(): Drills {
  const all = { ...newCa, ...clone, ...losses, ...returnAfterRestore, ...mishaps, ...chores };
  const names = ["a lost disk", "a lost quorum", "the loss of all disks", "a bad write"];
  return sampleOr(Object.fromEntries(names.map((name) => [name, losses[name]!])), all);
}

try {
  await drill("the setup", setUp);
  const hasAutopilot = !initFlags.includes("autopilot");
  const drills =
    set === "slow"
      ? {
          ...sequences,
          ...(hasAutopilot && { ...returns, ...replays }),
          ...(hasAutopilot && { ...growth, ...moves }),
          ...configFile,
        }
      : manualDrills();
  for (const [name, loss] of Object.entries(drills)) {
    if (!hasDrill(name)) continue;
    if (words.length === 0 || words.some((word) => name.includes(word))) await drill(name, loss);
  }
  if (set === "manual" && words.length === 0) {
    if (hasDrill("an upgrade")) await drill("an upgrade", upgrade);
    if (runsBulk) assert.deepEqual([...unusedBlocks].filter(hasBlock), [], "every block has run");
  }
  for (const { journal } of machines) assert.doesNotMatch(journal, /exit status -31/, "no SIGSYS");
} catch (error) {
  console.log(error);
  for (const { name, journal } of machines) console.log(`${name}: ${journal.slice(-3000)}`);
  process.exit(1);
}
// This is process 1, so the machines and servers end with it.
process.exit(0);
