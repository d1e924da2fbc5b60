// Records an application with its schema, a running canary, and the status and the cache of a service.
// test/released/README.md describes the files.
import { join } from "node:path";
import { freePorts } from "../../test/e2e/server-process.ts";
import { connectInstalled, installedCommands, packFolder, startInstalled } from "./installed.ts";

const group = "prod/first";
const schema = { type: "object", properties: { pool: { type: "integer", maximum: 50 } } };

export async function recordApplications({
  installed,
  folder,
}: Record<"installed" | "folder", string>): Promise<void> {
  await using server = await startInstalled(installed, await freePorts(2));
  await using etcd = await connectInstalled(installed, server);
  const { quorate, request } = installedCommands(installed, server);
  const promote = ["promote", "staging/", "prod/", "pool"];
  await quorate("app", "create", "shop", "--env=staging,prod", "--prefixes={env}/");
  await etcd.put("_quorate/applications/shop/schema", JSON.stringify(schema));
  await etcd.put("prod/db/host", "值");
  // This value does not fit, so its decision records an override.
  await etcd.put("staging/pool", "99");
  const misfit = await request(...promote, "--override-check");
  await quorate("request", "approve", ...misfit, "--override-check");
  const cache = join(folder, "settings.cache");
  await using _settings = await etcd.settings("prod/", { report: "web1", canary: group, cache });
  await quorate("app", "status", "shop", "--env=prod", "--wait");
  await etcd.put("staging/pool", "20");
  await quorate(
    "request",
    "canary",
    ...(await request(...promote)),
    `--group=${group}`,
    "--hold=0s",
  );
  // The member stops first, because the service would report its stop.
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "applications.tar.gz"));
}
