import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfigText } from "./config-file.ts";
import { parseFlags } from "./flags.ts";
import { refuseIgnoredHold } from "./ignored-hold.ts";

const flag = "--quorate-hold-cluster-version";

async function judge(file: string, variable?: string, ...flags: string[]): Promise<void> {
  const environment = { ETCD_QUORATE_HOLD_CLUSTER_VERSION: variable };
  const line = parseFlags(["--config-file=c.yml", ...flags], environment);
  refuseIgnoredHold(line, environment, await readConfigText(file));
}

test("a hold that the configuration file would override is refused", async () => {
  await assert.rejects(judge("name: a", "true"), /would not be held/);
  await assert.rejects(judge("name: a", undefined, flag), /would not be held/);
});

test("a file that has the key decides, and a hold that is turned off needs none", async () => {
  for (const value of [true, false])
    await assert.doesNotReject(judge(`quorate-hold-cluster-version: ${value}`, "true", flag));
  for (const variable of [undefined, "", "False"])
    await assert.doesNotReject(judge("name: a", variable, `${flag}=false`));
});
