// Records an application with its schema, a running canary, and the reports and the cache of a service.
// test/released/README.md describes the files.
import { join } from "node:path";
import { longTimeouts } from "../../test/e2e/command.ts";
import { freePorts } from "../../test/e2e/server-process.ts";
import { untilTrue } from "../../test/until.ts";
import { connectInstalled, output, packFolder, startInstalled } from "./installed.ts";
import { actOnRequest, confirmAction } from "./console-actions.ts";

const group = "prod/first";
const schema = { type: "object", properties: { pool: { type: "integer", maximum: 50 } } };
const environments = ["staging", "prod"].map((name) => ({ name, prefixes: [`${name}/`] }));

export async function recordApplications({
  installed,
  folder,
}: Record<"installed" | "folder", string>): Promise<void> {
  const [consolePort, ...ports] = await freePorts(3);
  const address = `127.0.0.1:${consolePort}`;
  const url = `http://${address}/`;
  await using server = await startInstalled(installed, ports, [`--quorate-console=${address}`]);
  await using etcd = await connectInstalled(installed, server);
  const request = async (pool: string): Promise<string> => {
    await etcd.put("staging/pool", pool);
    const words = ["promote", "staging/", "prod/", "pool", "--request", "--reason=load", "--json"];
    const args = [...words, `--endpoints=${server.endpoint}`, ...longTimeouts];
    return (JSON.parse(output(join(installed, "bin/quorate"), args)) as { request: string })
      .request;
  };
  await untilTrue("the console listens", () => fetch(url).then(Boolean, () => false));
  const declaration = { name: "shop", environments, format: "json", modRevision: 0 };
  await confirmAction(url, "declareApplication", declaration);
  await etcd.put("_quorate/applications/shop/schema", JSON.stringify(schema));
  await etcd.put("prod/db/host", "值");
  // This value does not fit, so its decision records an override.
  await actOnRequest(url, "approveRequest", { id: await request("99") });
  const cache = join(folder, "settings.cache");
  await using _settings = await etcd.settings("prod/", { report: "web1", canary: group, cache });
  await actOnRequest(url, "startCanary", {
    id: await request("20"),
    slot: group,
    choice: { group },
    replaces: 0,
  });
  await untilTrue("the service reports the canary", async () => {
    const reports = await etcd.list({ prefix: "_quorate/delivery/" }).all();
    return reports.length === 2 && reports.some(({ text }) => text.includes('"delivered"'));
  });
  // The member stops first, because the service would report its stop.
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "applications.tar.gz"));
}
