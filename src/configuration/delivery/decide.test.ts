import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeReport, hashOfKey, type Report } from "../../settings/index.ts";
import { deliveryOf } from "./decide.ts";
import { ReportSet, reportsMax } from "./report-set.ts";

/** The reports that follow a change of `prod/a` in revision 10. A process is `NAME/ID`. */
class Fleet {
  readonly reports = new ReportSet(10);
  #revision = 20;

  put(process: string, fields: Partial<Report> = {}): this {
    const report: Report = {
      name: process.split("/")[0]!,
      host: "host",
      file: "/a.env",
      prefixes: ["common/", "prod/"],
      keyHashes: [],
      revision: 10,
      contentRevision: fields.revision ?? 10,
      stale: null,
      reloadFailed: false,
      stopped: false,
      ...fields,
    };
    this.reports.put({
      keyBytes: Buffer.from(`_quorate/delivery/${process}`),
      bytes: Buffer.from(encodeReport(report)),
      lease: 1n,
      createRevision: ++this.#revision,
      modRevision: this.#revision,
    });
    return this;
  }

  expire(process: string): this {
    this.reports.apply({
      type: "delete",
      modRevision: ++this.#revision,
      keyBytes: Buffer.from(`_quorate/delivery/${process}`),
    });
    return this;
  }

  get machines(): string[] {
    const change = { revision: 10, keys: [Buffer.from("z"), Buffer.from("prod/a")] };
    return deliveryOf(change, this.reports).machines.map(
      ({ name, renderers }) => `${name}: ${renderers.map(({ state }) => state).join(" ")}`,
    );
  }
}

test("machines that read the keys are listed, with those that need attention first", () => {
  const fleet = new Fleet()
    .put("web10/1")
    .put("web9/1", { stale: "no-keys" })
    .put("slow/1", { revision: 9 })
    .put("checked/1", { revision: 9, stale: "check-failed" })
    .put("newer/1", { revision: 9, stale: "<b>" })
    .put("reloading/1", { revision: 9, reloadFailed: true })
    .put("other/1", { prefixes: ["prod/ab", "prod/b/", "y"] })
    .put("raw/1", { prefixes: [], keyHashes: [hashOfKey("prod/a")] })
    .put("other-raw/1", { prefixes: [], keyHashes: [hashOfKey("prod/b")] });
  assert.deepEqual(fleet.machines, [
    "reloading: reload-failed",
    "checked: check-failed",
    "newer: stale",
    "slow: waiting",
    "raw: delivered",
    "web9: delivered",
    "web10: delivered",
  ]);
});

test("one name is one machine on each host, and needs all its files", () => {
  const fleet = new Fleet()
    .put("web/1")
    .put("web/2", { file: "/b.env", revision: 9 })
    .put("web/3", { host: "second" });
  assert.deepEqual(fleet.machines, ["web: waiting delivered", "web: delivered"]);
  assert.deepEqual(fleet.expire("web/1").machines, ["web: gone waiting", "web: delivered"]);
});

test("a start with a mistyped path is forgotten once the machine runs a renderer for those keys", () => {
  const failed = { revision: 0, stale: "write-failed" };
  const fleet = new Fleet().put("web/1", { ...failed, file: "/typo.env" }).expire("web/1");
  assert.deepEqual(fleet.machines, ["web: gone"]);
  assert.deepEqual(fleet.put("web/2").machines, ["web: delivered"]);
  fleet.put("web/3", { file: "/b.env", stopped: true }).expire("web/3");
  fleet.put("web/4", { ...failed, file: "/b.env" }).expire("web/4");
  assert.deepEqual(fleet.machines, ["web: gone delivered"], "this file was delivered before");
});

test("a machine whose lease expired shows as gone until the renderer of that file starts again", () => {
  const fleet = new Fleet().put("web/1").expire("web/1");
  assert.deepEqual(fleet.machines, ["web: gone"]);
  assert.deepEqual(fleet.put("web/2").machines, ["web: delivered"]);
  assert.deepEqual(fleet.put("web/3").expire("web/2").machines, ["web: delivered"]);
  assert.deepEqual(fleet.expire("web/3").machines, ["web: gone"]);
  assert.deepEqual(fleet.put("web/3").machines, ["web: delivered"]);
  fleet.put("web/3", { stopped: true });
  assert.deepEqual(fleet.machines, ["web: stopped"]);
  assert.deepEqual(fleet.expire("web/3").machines, ["web: stopped"]);
  assert.deepEqual(fleet.put("web/4", { prefixes: ["test/"] }).machines, []);
});

test("a clone that ran at the same time is not mistaken for a restart", () => {
  const fleet = new Fleet().put("web/1", { revision: 9 }).put("web/2").put("web/1");
  assert.deepEqual(fleet.expire("web/1").machines, ["web: gone delivered"]);
  fleet.expire("web/2").put("web/3");
  assert.deepEqual(fleet.machines, ["web: gone delivered"]);
});

test("a change without effect stays one after a later change", () => {
  const fleet = new Fleet().put("web/1", { contentRevision: 5 });
  assert.deepEqual(fleet.put("web/1", { revision: 15 }).machines, ["web: no-effect"]);
});

test("at the limit, ended renderers make room, and the set says that it is incomplete", () => {
  const fleet = new Fleet().put("dead/1").expire("dead/1");
  for (let at = 1; at < reportsMax; at++) fleet.put(`web${at}/1`);
  assert.equal(fleet.reports.isTruncated, false);
  fleet.put("last/1").put("beyond/1");
  assert.equal(fleet.reports.isTruncated, true);
  const { machines } = fleet;
  assert.deepEqual([machines.length, machines[0]], [reportsMax, "last: delivered"]);
});
