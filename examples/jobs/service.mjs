// One instance of a job service. Any number of instances share these keys below run/ENVIRONMENT/:
//
//   instances/NAME    who is running, and its address
//   scheduler/…       the election; its winner adds the jobs
//   count             the number of the last job
//   jobs/N, locks/…   the queue, and who works on which job
//   results/N         one for each job, of which the last thousand are kept
import { setTimeout as sleep } from "node:timers/promises";
import { op, when } from "quorate/client";
import { z } from "zod";

// The key `settings` may hold JSON, or there may be separate keys such as `settings/greeting`.
const schema = z.object({
  settings: z
    .strictObject({
      intervalMs: z.int().min(10).default(1000),
      greeting: z.string().default("hello"),
    })
    .prefault({}),
});

const ttlSeconds = 10;
const jobsMax = 100;
const resultsKept = 1000;

/** Starts an instance, which runs until `stop` is called. Its settings are below `ENVIRONMENT/`. */
export async function startService(client, options) {
  const { name, address, environment, report, log = console.log } = options;
  const etcd = client.namespace(`run/${environment}/`);
  const stopping = new AbortController();
  const { signal } = stopping;

  // Settings, views and registrations come through outages, rate limits and restores by themselves.
  const prefix = `${environment}/`;
  const onInvalid = (error) => log(`${name} keeps its settings: ${error.message}`);
  const config = await client.settings(prefix, { schema, optional: [prefix], report, onInvalid });
  const settings = () => config.value.settings;
  const jobs = await etcd.view("jobs/");
  const registry = etcd.registry("instances");
  const peers = await registry.instances();
  const registration = await registry.register(name, address, { ttlSeconds });
  let isScheduler = false;

  /** Plain calls can fail, so each step is safe to repeat. */
  async function repeat(step, until) {
    while (!until.aborted) {
      await step().catch((error) => {
        if (until.aborted) return undefined;
        log(`${name}: ${error.message}`);
        return sleep(500);
      });
    }
  }

  async function schedule(lost, leadership) {
    isScheduler = true;
    log(`${name} is the scheduler`);
    await repeat(async () => {
      await sleep(settings().intervalMs, undefined, { signal: lost });
      if (jobs.size < jobsMax) await addJob(etcd, leadership, lost);
    }, lost);
    isScheduler = false;
  }

  const running = Promise.all([
    etcd.election("scheduler").run(name, schedule, { signal, ttlSeconds }),
    repeat(() => work(etcd, jobs, { name, settings, log, signal }), signal),
  ]);
  return {
    status: () => ({
      settings: settings(),
      peers: Object.fromEntries([...peers].map(([id, { text }]) => [id, text])),
      isScheduler,
      trouble: (config.error ?? jobs.error ?? peers.error ?? registration.error)?.message,
    }),
    async stop() {
      stopping.abort();
      await running;
      jobs.close();
      peers.close();
      // Without a response, the registration and the report expire with their leases.
      await Promise.allSettled([registration.close(), config.close()]);
    },
  };
}

async function addJob(etcd, leadership, signal) {
  const count = await etcd.get("count", { signal });
  const number = Number(count?.text ?? 0) + 1;
  // The cluster checks both conditions, so neither a deposed scheduler nor a late write adds a job.
  await etcd
    .txn()
    .if(leadership.held, count ? when.unchanged(count) : when.absent("count"))
    .then(op.put("count", String(number)), op.put(`jobs/${number}`, String(number)))
    .commit({ signal });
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
