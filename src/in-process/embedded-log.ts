// At its default level, an embedded member logs only errors. These logs let the few other messages
// through that its program must not miss.
import type { Log, LogFields } from "../io/host/index.ts";

export const warningsAsErrors = (log: Log): Log => ({
  debug: log.debug.bind(log),
  info: log.info.bind(log),
  warn: log.error.bind(log),
  error: log.error.bind(log),
  fatal: log.fatal.bind(log),
  named: (logger) => warningsAsErrors(log.named(logger)),
  debugging: log.debugging,
});

/** The messages with which a start reports a wait that has no time limit, and what it waits for. */
const waits: ReadonlyMap<string, string> = new Map([
  ["another process is using the data; waiting for the lock", "the lock of its data directory"],
  ["failed to publish local member to cluster through raft", "a quorum of its cluster"],
  ["waiting for peers that have no record of this member to elect a leader", "its peers"],
  ["waiting for peers from discovery service", "its peers"],
  ["retry connecting to discovery service", "the discovery service"],
  ["autopilot is waiting", "the autopilot"],
]);

/** Returns a log that reports each wait once as an error, for as long as `isStarting` is true. */
export function reportingWaits(log: Log, isStarting: () => boolean): Log {
  const reported = new Set<string>();
  const report = (message: string, fields?: LogFields): void => {
    const awaited = isStarting() ? waits.get(message) : undefined;
    if (awaited === undefined) return;
    // The autopilot uses one message for all its waits.
    const id = `${message} ${String(fields?.["reason"])}`;
    if (reported.has(id)) return;
    reported.add(id);
    log.error(`startServer is waiting for ${awaited}`, fields);
  };
  return {
    debug: log.debug.bind(log),
    info: report,
    warn: report,
    error: log.error.bind(log),
    fatal: log.fatal.bind(log),
    named: (logger) => reportingWaits(log.named(logger), isStarting),
    debugging: log.debugging,
  };
}
