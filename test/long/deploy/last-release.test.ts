// Today's chart beside that of the last release: an upgrade and a rollback must only replace the pods.
// chart-scenarios.ts runs both under Kubernetes' controllers, with the default values.
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { parse } from "yaml";
import { run } from "../../e2e/command.ts";
import { lastRelease } from "../../released/releases.ts";
import { condaProgram } from "../conda.ts";
import { releasedBuild } from "../released-build.ts";
import { chart, podValues, render, type Rendered } from "./helm.ts";

const skip = condaProgram("helm") === undefined && "it needs micromamba, or helm in KUBERNETES_BIN";
const released = await releasedBuild(lastRelease);
const releasedChart = join(released, "deploy/helm/quorate");
const read = (path: string): string => readFileSync(path, "utf8");

// `helm upgrade --reuse-values` gives the new templates the old chart's defaults.
const withOldDefaults = mkdtempSync(join(tmpdir(), "quorate-chart-"));
after(() => rmSync(withOldDefaults, { recursive: true }));
cpSync(chart, withOldDefaults, { recursive: true });
cpSync(join(releasedChart, "values.yaml"), join(withOldDefaults, "values.yaml"));

const production = parse(read(join(released, "deploy/helm/production-values.yaml"))) as object;
const releasedValues: Readonly<Record<string, object>> = {
  "the defaults": {},
  "the recommended values": production,
  "a restore": { ...production, restore: { enabled: true, args: ["--at=5"] } },
  "the other features": {
    ...podValues,
    replicaCount: 5,
    global: { imageRegistry: "mirror.example", storageClass: "ssd" },
    auth: { rootPassword: "secret" },
    tls: { certManager: { issuerRef: { name: "ca", kind: "ClusterIssuer" } } },
    backup: { existingClaim: "backups" },
  },
};

/** What Kubernetes refuses to change in a StatefulSet, and what clients and peers depend on. */
function fixedPartOf({ kind, metadata: { name }, spec }: Rendered): object {
  if (kind === "Service") return { kind, name, spec };
  if (kind !== "StatefulSet") return { kind, name };
  const { template: _, ...rest } = spec;
  return { kind, name, spec: rest };
}

interface Container {
  readonly command: readonly string[];
}

/** Returns the command of the members, or of the restore's Job. */
function commandOf(objects: readonly Rendered[]): readonly string[] {
  const { spec } = objects.find(({ kind }) => kind === "StatefulSet" || kind === "Job")!;
  return (spec["template"] as { spec: { containers: [Container] } }).spec.containers[0].command;
}

for (const [name, values] of Object.entries(releasedValues)) {
  test(`with ${name}, the same objects run the same command`, { skip }, async () => {
    const before = await render(values, "db", releasedChart);
    for (const folder of [chart, withOldDefaults]) {
      const now = await render(values, "db", folder);
      assert.deepEqual(now.map(fixedPartOf), before.map(fixedPartOf));
      assert.deepEqual(commandOf(now), commandOf(before));
    }
  });
}

/** Lists the paths of all values that a schema names. */
function pathsOf(schema: object, prefix = ""): string[] {
  const { properties = {} } = schema as { properties?: Record<string, object> };
  return Object.entries(properties).flatMap(([key, inner]) =>
    pathsOf(inner, `${prefix}${key}.`).concat(prefix + key),
  );
}

test("the schema has every value that it had", () => {
  const [before, now] = [releasedChart, chart].map((folder) =>
    pathsOf(JSON.parse(read(join(folder, "values.schema.json"))) as object),
  );
  assert.ok(before!.includes("backup.s3.bucket"));
  assert.deepEqual(
    before!.filter((path) => !now!.includes(path)),
    [],
  );
});

test("the last release knows each flag of today's recommended members", { skip }, async () => {
  const { stdout, stderr } = await run(join(released, "bin/etcd"), ["--help"]);
  const known = new Set((stdout + stderr).match(/--[\w-]+/g));
  const values = parse(read(join(chart, "../production-values.yaml"))) as object;
  const flags = commandOf(await render(values)).slice(1);
  assert.ok(flags.length > 0);
  assert.deepEqual(
    flags.filter((flag) => !known.has(flag.split("=")[0]!)),
    [],
  );
});
