import assert from "node:assert/strict";
import { test } from "node:test";
import { declare, emptyCluster, mayRead, store } from "./applications.fixture.ts";
import { applicationsPrefix, definitionKeyOf, schemaKeyOf } from "../../settings/index.ts";
import { readApplication, readApplications } from "./list.ts";
import { differsOnPurpose, readersOf } from "./readers.ts";

const etcd = await emptyCluster();

test("each application is read with its schema or its problem", async () => {
  for (const name of ["a", "b", "b\\x", "d", "team/e"]) await declare(etcd, name);
  await store(etcd, { [definitionKeyOf("c")]: "{", [schemaKeyOf("orphan")]: "{}" });
  const revision = await store(etcd, { [schemaKeyOf("b")]: "{}" });
  const { applications, invalid } = await readApplications(etcd);
  assert.deepEqual(
    applications.map(({ name, schemas }) => [name, schemas.get(schemaKeyOf(name))?.modRevision]),
    [
      ["a", undefined],
      ["b", revision],
      ["b\\x", undefined],
      ["d", undefined],
    ],
  );
  assert.deepEqual(
    invalid.map(({ name, problem }) => [name, problem]),
    [
      ["c", "it is not valid JSON"],
      ["team/e", "the name contains a slash"],
    ],
  );
  const one = await readApplication(etcd, "b");
  assert.equal(one && "schemas" in one && one.schemas.get(schemaKeyOf("b"))?.modRevision, revision);
  assert.equal(await readApplication(etcd, "orphan"), undefined);
});

test("the list is complete only if every definition could be read", async () => {
  await declare(etcd, "a");
  await declare(etcd, "b");
  const namesFor = async (...prefixes: string[]): Promise<unknown[]> => {
    const known = await readApplications(etcd, { permissions: mayRead(...prefixes) });
    return [...known.applications.map(({ name }) => name), known.isComplete];
  };
  assert.deepEqual(await namesFor("_quorate/"), ["a", "b", true]);
  assert.deepEqual(await namesFor(`${applicationsPrefix}b/`), ["b", false]);
  assert.deepEqual(await namesFor("prod/"), [false]);
  await store(etcd, { [definitionKeyOf("c")]: "{" });
  assert.deepEqual(await namesFor("_quorate/"), ["a", "b", false]);
});

test("a key is read by every environment that has its prefix", async () => {
  await declare(etcd, "shop", { differ: ["db/host"] });
  await declare(etcd, "mail", { environments: [{ name: "all", prefixes: ["common/"] }] });
  const { applications } = await readApplications(etcd);
  const readers = (key: string): string[] =>
    readersOf(applications, Buffer.from(key)).map(
      ({ application, environment }) => `${application.name} ${environment.name}`,
    );
  assert.deepEqual(readers("common/a"), ["mail all", "shop staging", "shop prod"]);
  assert.deepEqual(readers("prod/a"), ["shop prod"]);
  assert.deepEqual(readers("production/a"), []);
  assert.equal(differsOnPurpose(applications, Buffer.from("prod/db.host")), true);
  assert.equal(differsOnPurpose(applications, Buffer.from("prod/db/port")), false);
});

test("a mark covers a folder, and every item of a list", async () => {
  const covered = ["db/url", "db.a.b", "hosts[1]", "nodes[2]/host", "cache/url"];
  const others = ["dbx", "db_name", "nodes[0]/port", "hosts2", "x/db"];
  for (const format of ["json", "env"] as const) {
    await declare(etcd, "shop", { format, differ: ["db/", "hosts[0]", "nodes[1].host", "cache"] });
    const { applications } = await readApplications(etcd);
    const isMarked = (name: string) => differsOnPurpose(applications, Buffer.from(`prod/${name}`));
    assert.deepEqual([...covered, ...others].filter(isMarked), covered);
  }
});

test("a mark on an item covers the other items of a list in variables", async () => {
  const covered = ["HOSTS__0", "HOSTS__1", "NODES__2__HOST", "PORTS__1"];
  const others = ["HOSTS__1X", "NODES__2__PORT"];
  await declare(etcd, "shop", { format: "env", differ: ["hosts[0]", "NODES__0__HOST", "ports"] });
  const { applications } = await readApplications(etcd);
  const isMarked = (name: string) => differsOnPurpose(applications, Buffer.from(`prod/${name}`));
  assert.deepEqual([...covered, ...others].filter(isMarked), covered);
});

test("two underscores separate the levels of a mark only in variables", async () => {
  const names = ["db__url", "cache__host", "cache__port"];
  for (const format of ["json", "env"] as const) {
    await declare(etcd, "shop", { format, differ: ["db", "cache/host"] });
    const { applications } = await readApplications(etcd);
    const isMarked = (name: string) => differsOnPurpose(applications, Buffer.from(`prod/${name}`));
    assert.deepEqual(names.filter(isMarked), format === "env" ? names.slice(0, 2) : []);
  }
});
