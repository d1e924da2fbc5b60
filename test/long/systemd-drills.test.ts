// The setup and the slow drills on machines that boot Debian, with real systemd.
import { test } from "node:test";
import { runDrills, skipSystemd } from "../drills/run.ts";

test(
  "the setup comes through losses under systemd, with host names and a read-only /usr",
  { skip: skipSystemd },
  () => runDrills("slow", "--wal-dir /mnt/wal/log", { serviceManager: "systemd", part: "store" }),
);
