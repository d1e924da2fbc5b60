// The slow drills: each loss twice in a row, with commands that are killed halfway, on two further layouts.
import { test } from "node:test";
import { runDrills, skip } from "../drills/run.ts";

test("a setup with the log on its own disk comes through each loss twice", { skip }, () =>
  runDrills("slow", "--wal-dir /mnt/wal/log"),
);

test("a setup without the autopilot comes through each loss twice", { skip }, () =>
  runDrills("slow", "--set data-dir= --set quorate-autopilot="),
);
