// Records a canary that has passed, two that have failed, and a machine that has gone back from the one that was approved anyway.
// test/released/README.md describes the files.
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../test/e2e/server-process.ts";
import { healthFlags, Renderer } from "../../test/released/renderer.ts";
import { untilTrue } from "../../test/support/until.ts";
import { installedCommands, packFolder, startInstalled } from "./installed.ts";

const prod = ["--app=shop", "--env=prod"];

export async function recordRollout({
  installed,
  folder,
  scratch,
}: Record<"installed" | "folder" | "scratch", string>): Promise<void> {
  const directory = join(realpathSync(scratch), "rollout");
  mkdirSync(directory);
  await using server = await startInstalled(installed, await freePorts(2));
  const { quorate, request } = installedCommands(installed, server);
  const { endpoint } = server;
  const renderer = new Renderer({ build: installed, directory, endpoint }, prod);
  const status = (...flags: string[]): Promise<string> =>
    quorate("app", "status", "shop", "--env=prod", ...flags);
  // A wait fails at once while the machine is still going back, so it is repeated.
  const untilHealthy = (): Promise<void> =>
    untilTrue("the machine is healthy", () =>
      status("--wait").then(
        () => true,
        () => false,
      ),
    );
  const failCanary = async (setting: string): Promise<string[]> => {
    const named = await request("set", setting, ...prod);
    await assert.rejects(
      quorate("request", "canary", ...named, "--machine=web1"),
      /the canary has failed/,
    );
    await untilHealthy();
    return named;
  };
  await quorate("app", "create", "shop", "--env=prod");
  await quorate("set", "colour=blue", "greeting=hello", ...prod);
  await using _watcher = renderer.watch("--report=web1", ...healthFlags);
  await untilHealthy();
  const passed = await request("set", "colour=green", ...prod);
  await quorate("request", "canary", ...passed, "--machine=web1", "--hold=0s");
  copyFileSync(renderer.recordPath("canary"), join(folder, "rendered.canary"));
  await quorate("request", "withdraw", passed[0]!);
  await untilHealthy();
  await failCanary("colour=bad");
  await quorate("request", "approve", ...(await failCanary("greeting=bad")), "--override-check");
  await untilTrue("the machine has gone back", async () => {
    const hasFailed = (await status("--json")).includes('"went-back"');
    return hasFailed && !readFileSync(renderer.output, "utf8").includes("bad");
  });
  copyFileSync(renderer.recordPath("last-good"), join(folder, "rendered.last-good"));
  const keys = await quorate("ctl", "get", "--prefix", "--keys-only", "_quorate/delivery/");
  for (const record of [/~attempt-/, /~failed-canary-/]) assert.match(keys, record);
  // The member stops first, because the machine would report its stop.
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "rollout.tar.gz"));
}
