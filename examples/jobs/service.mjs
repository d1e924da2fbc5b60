// One instance of a job service. Any number of instances share one cluster:
//
//   settings          JSON that every instance follows
//   instances/NAME    who is running, and its address
//   scheduler/…       the election; its winner adds the jobs
//   count             the number of the last job
//   jobs/N, locks/…   the queue, and who works on which job
//   results/N         one for each job, of which the last thousand are kept
import { setTimeout as sleep } from "node:timers/promises";
import { op, when } from "quorate/client";
import { z } from "zod";

const Settings = z.strictObject({
  intervalMs: z.int().min(10).default(1000),
  greeting: z.string().default("hello"),
});

const ttlSeconds = 10;
const jobsMax = 100;
const resultsKept = 1000;

/** Starts an instance on a client or a namespace. It runs until `stop` is called. `settingsFrom` may be another namespace. */
export async function startService(
  etcd,
  { name, address, settingsFrom = etcd, log = console.log },
) {
  const stopping = new AbortController();
  const { signal } = stopping;

  // Views and registrations come through outages, rate limits and restores by themselves.
  const onInvalid = (error) => log(`${name} ignores ${error.key}: ${error.message}`);
  const config = await settingsFrom.keyspace("settings", Settings).view({}, { signal, onInvalid });
  const settings = () => config.get({})?.value ?? Settings.parse({});
  const jobs = await etcd.view("jobs/", { signal });
  const registry = etcd.registry("instances");
  const peers = await registry.instances({ signal });
  const registration = await registry.register(name, address, { ttlSeconds });
  let leadership;

  /** Plain calls can fail, so each step is safe to repeat. */
  async function repeat(step) {
    while (!signal.aborted) {
      await step().catch((error) => {
        if (!signal.aborted) log(`${name}: ${error.message}`);
        return sleep(500);
      });
    }
  }

  async function schedule() {
    if (!leadership?.isHeld) {
      leadership = await etcd.election("scheduler").campaign(name, { signal, ttlSeconds });
      log(`${name} is the scheduler`);
    }
    await sleep(settings().intervalMs, undefined, { signal });
    if (jobs.size >= jobsMax) return;
    const count = await etcd.get("count");
    const number = Number(count?.text ?? 0) + 1;
    // The cluster checks both conditions, so neither a deposed scheduler nor a late write adds a job.
    await etcd
      .txn()
      .if(leadership.held, count ? when.unchanged(count) : when.absent("count"))
      .then(op.put("count", String(number)), op.put(`jobs/${number}`, String(number)))
      .commit();
  }

  const doJobs = () => work(etcd, jobs, { name, settings, log, signal });
  const running = Promise.all([repeat(schedule), repeat(doJobs)]);
  return {
    status: () => ({
      settings: settings(),
      peers: Object.fromEntries([...peers].map(([id, { text }]) => [id, text])),
      isScheduler: leadership?.isHeld ?? false,
      trouble: (config.error ?? jobs.error ?? peers.error ?? registration.error)?.message,
    }),
    async stop() {
      stopping.abort();
      await running;
      // Without an answer, both end with their leases.
      await Promise.allSettled([leadership?.release(), registration.close()]);
    },
  };
}

/** Waits for jobs, and does those that no other instance has locked. */
async function work(etcd, jobs, { name, settings, log, signal }) {
  await jobs.until(() => jobs.size > 0, { signal });
  for (const job of jobs.values()) {
    const lock = await etcd.tryLock(`locks/${job.key}`, { signal, ttlSeconds });
    if (lock === undefined) continue;
    try {
      // Real work goes here, and stops when `lock.lost` aborts. It may run twice, but has one result.
      const result = `${settings().greeting} from ${name}`;
      const old = `results/${Number(job.text) - resultsKept}`;
      const { succeeded } = await etcd
        .txn()
        .if(lock.held, when.unchanged(job))
        .then(op.put(`results/${job.text}`, result), op.delete(job.key))
        .then(op.delete(old))
        .commit();
      if (succeeded) log(`job ${job.text}: ${result}`);
    } finally {
      await lock.release();
    }
  }
  await sleep(50);
}
