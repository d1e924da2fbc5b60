// The page of metrics, from what a running member registers.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { startServer } from "../../src/index.ts";
import { families as proxyFamilies } from "../../src/server/grpcproxy/metrics.ts";
import { type Family, MetricsRegistry } from "../../src/server/metrics/index.ts";
import { code, page, plain, table } from "./markdown.ts";

/** Starts a member with every feature that adds metrics, and returns its families. */
async function registeredFamilies(): Promise<Family[]> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-metrics-"));
  const add = mock.method(MetricsRegistry.prototype, "add");
  try {
    const server = await startServer({
      flags: {
        "data-dir": join(folder, "data"),
        "listen-client-urls": "http://127.0.0.1:0",
        "advertise-client-urls": "http://127.0.0.1:0",
        "listen-peer-urls": "http://127.0.0.1:0",
        "unsafe-no-fsync": true,
        metrics: "extensive",
        "initial-cluster": "default=http://localhost:2380",
        "quorate-autopilot": true,
        "quorate-audit-log": join(folder, "audit.log"),
        "quorate-backup-dir": join(folder, "backup"),
      },
    });
    await server.stop();
    const families = add.mock.calls.flatMap((call) => call.arguments[0]);
    const byName = new Map(families.map((family) => [family.name, family]));
    return [...byName.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  } finally {
    add.mock.restore();
    rmSync(folder, { recursive: true, force: true });
  }
}

const familyTable = (families: readonly Family[]): string =>
  table(
    ["metric", "type", "meaning"],
    families.map(({ name, kind, labels, help }) => [
      code(name) + (labels.length === 0 ? "" : ` by ${labels.map(code).join(", ")}`),
      kind,
      plain(help),
    ]),
  );

export async function metricsPage(): Promise<string> {
  const families = await registeredFamilies();
  const own = families.filter(({ name }) => name.startsWith("quorate_"));
  const subjects = Map.groupBy(own, ({ name }) => name.split("_")[1]!.replace("repairs", "repair"));
  const etcds = families.filter((family) => !own.includes(family));
  const isConstant = ({ help }: Family): boolean => help.includes("always zero");
  const isLarge = (group: readonly Family[]): boolean => group.length >= 4;
  return page(
    "Metrics",
    "A member serves these at `/metrics`, in Prometheus' format.\n" +
      "[Monitoring](../monitoring.md) says which to alert on.\n" +
      "The metrics of a feature, such as backups or the audit log, exist only while it is on.",
    "## Quorate's own",
    familyTable([...subjects.values()].filter((group) => !isLarge(group)).flat()),
    ...[...subjects]
      .filter(([, group]) => isLarge(group))
      .flatMap(([subject, group]) => [`### ${code(`quorate_${subject}*`)}`, familyTable(group)]),
    "## As in etcd",
    "These have etcd's names, types, labels and buckets.\n" +
      "[Conformance](../internals/conformance.md#metrics) says how they differ, and names further ones that stay zero.",
    familyTable(etcds.filter((family) => !isConstant(family))),
    "### Always zero",
    "These belong to Go's runtime, to the API v2 or to the proxy: " +
      `${etcds
        .filter(isConstant)
        .map(({ name }) => code(name))
        .join(", ")}.`,
    "## The gRPC proxy",
    "The [proxy](proxy.md#health-and-metrics) serves these at `/proxy/metrics`.",
    familyTable(Object.values(proxyFamilies)),
  );
}
