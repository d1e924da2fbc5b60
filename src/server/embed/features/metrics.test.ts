import assert from "node:assert/strict";
import { test } from "node:test";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { silentLog } from "../../../io/host/index.ts";
import { configFrom } from "../../config/read-config.ts";
import { parseFlags } from "../../config/flags.ts";
import { listenContext } from "../listen/listeners.ts";
import { ServerMetrics } from "./metrics.ts";

const callOf = (version: string | undefined): ServerCall =>
  ({ metadata: { get: () => version } }) as unknown as ServerCall;

test("a client may name any version that is UTF-8, or none", async () => {
  const config = configFrom(parseFlags([], {}));
  const listening = await listenContext(config, silentLog);
  const status = { stage: undefined, count: 0, lastWallMs: 0, hasDamagedFiles: false };
  const metrics = new ServerMetrics(config, silentLog, listening, { status });
  const taken = [undefined, "3.7", "", "\xc3\xbc", "\xff", "\xff"].map((version) =>
    metrics.count(callOf(version), "unary"),
  );
  assert.deepEqual(taken, [true, true, true, true, false, false]);
});
