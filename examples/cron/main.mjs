// Start this on every replica. Only the elected one runs the job.
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, op, when } from "quorate/client";

const { ETCD_ENDPOINTS: endpoints = "127.0.0.1:2379", EVERY_SECONDS = "60" } = process.env;
const everyMs = Number(EVERY_SECONDS) * 1000;
if (!(everyMs >= 1)) throw new Error("EVERY_SECONDS must be a positive number");
const replica = `${hostname()}/${process.pid}`;
// This key must not be below the election's name, where it would count as a candidate.
const lastRunKey = "cron/report/last-run";

/** The schedule. For a cron expression, ask a library such as croner for the next time. */
const nextRunAfter = (ms) => new Date((Math.floor(ms / everyMs) + 1) * everyMs);

/** The job. It passes the signal on, so that it stops when another replica may take over. */
async function report(due, signal) {
  console.log(`${replica} runs the report of ${due.toISOString()}`);
  await sleep(100, undefined, { signal });
}

/** Records a run before it starts, so that no replica starts it again, even if its clock is behind. */
async function claimRun(due, leadership, signal) {
  const last = await etcd.get(lastRunKey, { signal });
  if (last !== undefined && new Date(last.text) >= due) return false;
  const { succeeded } = await etcd
    .txn()
    .if(leadership.held, when.modRevision(lastRunKey, "=", last?.modRevision ?? 0))
    .then(op.put(lastRunKey, due.toISOString()))
    .commit({ signal });
  return succeeded;
}

async function schedule(signal, leadership) {
  console.log(`${replica} is the leader`);
  for (;;) {
    const due = nextRunAfter(Date.now());
    // A timer cannot wait for more than 24 days, and the clock may be corrected meanwhile.
    while (Date.now() < due) await sleep(Math.min(due - Date.now(), 60_000), undefined, { signal });
    try {
      if (await claimRun(due, leadership, signal)) await report(due, signal);
    } catch (error) {
      // An error that left this function would end `run`, and with it all later runs.
      console.error(`the report of ${due.toISOString()} did not finish: ${error.message}`);
    }
  }
}

const etcd = connect({ endpoints });
const shutdown = new AbortController();
for (const name of ["SIGINT", "SIGTERM"]) process.once(name, () => shutdown.abort());
try {
  const options = { signal: shutdown.signal, ttlSeconds: 10 };
  await etcd.election("cron/report/leader").run(replica, schedule, options);
} finally {
  etcd.close();
}
