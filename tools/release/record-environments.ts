// Records an application that was made by commands, and a service that follows its definition.
// test/released/README.md describes the files.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../test/e2e/server-process.ts";
import { connectInstalled, installedCommands, packFolder, startInstalled } from "./installed.ts";

const environment = { app: "shop", env: "prod" };
const flags = ["--app=shop", "--env=prod"];
const schema = { properties: { pool: { type: "integer", maximum: 50 } } };
/** Each of these values needs a mark. */
const typed = 'debug: False\npin: "123456"\ntimeout: 30.0\nproxy: null\n';

/** More than 126 changes give a request and its decision version 2. */
const limitsOf = (value: number): string =>
  JSON.stringify({
    limits: Object.fromEntries(Array.from({ length: 127 }, (_, at) => [`n${at}`, value])),
  });

export async function recordEnvironments({
  installed,
  folder,
  scratch,
}: Record<"installed" | "folder" | "scratch", string>): Promise<void> {
  await using server = await startInstalled(installed, await freePorts(2));
  const { quorate, request } = installedCommands(installed, server);
  const file = (name: string, text: string): string => {
    writeFileSync(join(scratch, name), text);
    return join(scratch, name);
  };
  const requestLimits = (value: number): Promise<string[]> =>
    request("apply", file("limits.json", limitsOf(value)), ...flags);
  await quorate("app", "create", "shop", "--env=staging,prod");
  await quorate("ctl", "user", "add", "ann:pw");
  await quorate("app", "grant", "shop", "ann", "--env=prod", "--as=developer", "--yes");
  await quorate(
    "apply",
    file("prod.yaml", `${typed}pool: 10\npassword: "4711"\n`),
    `--schema=${file("schema.json", JSON.stringify(schema))}`,
    "--secret=password",
    "--not-secret=pin",
    ...flags,
  );
  await quorate("request", "approve", ...(await requestLimits(1)));
  await using etcd = await connectInstalled(installed, server);
  const cache = join(folder, "environment.cache");
  await using _settings = await etcd.settings({ ...environment, report: "web1", cache });
  await quorate("app", "status", "shop", "--env=prod", "--wait");
  await quorate("request", "canary", ...(await requestLimits(2)), "--machine=web1", "--hold=0s");
  // The member stops first, because the service would report its stop.
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "environments.tar.gz"));
}
