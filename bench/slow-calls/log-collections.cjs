// Preloaded into a member by the bench. It logs each garbage collection of the main thread.
const { PerformanceObserver, performance, constants } = require("node:perf_hooks");
const { isMainThread } = require("node:worker_threads");
const { writeSync } = require("node:fs");

if (isMainThread) {
  new PerformanceObserver((list) => {
    for (const { startTime, duration, detail } of list.getEntries()) {
      const isYoung = detail.kind === constants.NODE_PERFORMANCE_GC_MINOR;
      const fromMs = performance.timeOrigin + startTime;
      const name = isYoung ? "young collection" : "full collection";
      writeSync(1, `${JSON.stringify({ activity: { name, fromMs, toMs: fromMs + duration } })}\n`);
    }
  }).observe({ entryTypes: ["gc"] });
}
