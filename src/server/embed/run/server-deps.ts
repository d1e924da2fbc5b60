// Turns the configuration of a real member into what server/start needs.
import type { Log } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";
import type { StartDeps } from "../../start/index.ts";
import { etcdVersion } from "../version.ts";
import { sha1 } from "../peers/cluster.ts";
import type { MemberRun } from "./member-run.ts";

export const startDepsOf = ({ host, fail }: MemberRun, config: Config, log: Log): StartDeps => ({
  config,
  options: {
    ...config,
    clientUrls: config.advertiseClientUrls.map((url) => url.text),
    autoCompaction: {
      mode: config.autoCompactionMode,
      // Our retention overrides etcd's, which stays in the settings for a rollback.
      retention: config.historyRetentionMs > 0 ? 0 : config.autoCompactionRetention,
    },
    serverVersion: etcdVersion,
  },
  host,
  log,
  sha1,
  fail,
  pause: (ms) => (task) => void setTimeout(() => task.resume(), ms),
});
