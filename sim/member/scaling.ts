// Applies a plan's thresholds to one member, and records those that it crosses.
import { every, type ThresholdName } from "../../src/io/host/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import type { StartDeps } from "../../src/server/start/index.ts";
import { SystemCache } from "../disk/system-cache.ts";
import type { ThresholdsPlan } from "../plan.ts";
import { databasePath } from "./settings.ts";

const prefetchMs = 0.2;

export class Scaling {
  readonly crossed = new Set<ThresholdName>();
  /** A running member sees a new value at once. A real one would need a restart. */
  quotaBytes: number;
  readonly #plan: ThresholdsPlan;
  #cache: SystemCache | undefined;

  constructor(plan: ThresholdsPlan) {
    this.#plan = plan;
    this.quotaBytes = plan.quotaBytes;
  }

  /** Returns the settings for one start, and gives its disk a cache that can be cold. */
  scale(deps: StartDeps): StartDeps {
    const { sizes, batchLimit, delaysSmallBatches } = this.#plan;
    const { disk, clock } = deps.host;
    const open = disk.open.bind(disk);
    disk.open = (path, options) => {
      const file = open(path, options);
      if (path !== databasePath) return file;
      this.#cache = new SystemCache((prefetch) => {
        this.crossed.add("pages are prefetched");
        clock.after(prefetchMs, prefetch);
      });
      return this.#cache.attach(file);
    };
    const quotaBytes = (): number => this.quotaBytes;
    return {
      ...deps,
      config: {
        ...deps.config,
        backendBatchLimit: batchLimit,
        ...(delaysSmallBatches && { given: new Set() }),
      },
      options: {
        ...deps.options,
        thresholds: { ...sizes, crossed: (name) => void this.crossed.add(name) },
        get quotaBackendBytes() {
          return quotaBytes();
        },
      },
    };
  }

  /** Drops cached pages regularly, as if the database were larger than the memory. */
  keepCool(server: EtcdMember): void {
    every(server.clock, this.#plan.coolingMs, () => {
      if (server.loop.isStopped) return;
      this.#cache?.drop();
      // The second call frees what the first has marked as unused.
      server.backend.durable.trimCaches();
      server.backend.durable.trimCaches();
    });
  }
}
