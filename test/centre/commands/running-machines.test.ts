// The review renders with the formats and options that the running machines report.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hashOfAllowed } from "../../../src/settings/index.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { forged } from "../console/fleet.ts";
import { applying, serverWith } from "./pipeline.ts";

test("a value that a running machine refuses blocks, and an unreported option warns", async (t) => {
  const etcd = await serverWith(t, {});
  await outputOf(etcd, "app", "create", "shop", "--env=prod", "--yes");
  await outputOf(etcd, ...applying("port: 1\nlevel: low"));
  const lease = await etcd.lease({ ttlSeconds: 600 });
  lease.release();
  const cluster = await etcd.cluster.id();
  const reviewWith = async (fields: object, yaml = "port: 1\nlevel: pa$word"): Promise<string> => {
    const options = { prefixes: ["shop/prod/"], refusesExpansion: true, runtimeHashes: [] };
    await etcd
      .txn()
      .then(...forged("web1", cluster, lease, { ...options, ...fields }))
      .commit();
    const { status, err } = await quorate(etcd, ...applying(yaml, "--dry-run"));
    assert.doesNotMatch(err, /pa\$word/);
    return `${status} ${/^(?:problem|warning): .*/m.exec(err)?.[0] ?? "quiet"}`;
  };
  assert.match(await reviewWith({}), /^1 problem: web1, with the format env, would refuse all/);
  assert.equal(await reviewWith({}, "port: 2\nlevel: high"), "0 quiet");
  for (const fields of [
    { refusesExpansion: false },
    { allowHashes: [hashOfAllowed("PORT")] },
    { format: "yaml" },
    { stopped: true },
    { prefixes: ["other/"] },
  ])
    assert.equal(await reviewWith(fields), "0 quiet", JSON.stringify(fields));
  assert.match(
    await reviewWith({ allowHashes: null }),
    /^0 warning: web1, with the format env, may refuse/,
  );
  assert.match(await reviewWith({ format: "later" }), /^0 warning: .* not know the format of web1/);

  await reviewWith({});
  // A machine that refuses already must not keep anybody from changing something else.
  await outputOf(etcd, ...applying("port: 1\nlevel: pa$word", "--override-check"));
  assert.match(await reviewWith({}, "port: 2"), /^0 warning: .* would still refuse/);
  assert.equal(await reviewWith({}, "level: low"), "0 quiet");
});
