// The drills that use the configuration centre's commands or its console.
import { test } from "node:test";
import { runDrills, skip, skipSystemd } from "../drills/run.ts";

test("the runbook undoes wrong writes, and saves a stopped member's keys", { skip }, () =>
  runDrills("manual", "", { part: "centre" }),
);

test("the console runs under systemd", { skip: skipSystemd }, () =>
  runDrills("slow", "--wal-dir /mnt/wal/log", { serviceManager: "systemd", part: "centre" }),
);
