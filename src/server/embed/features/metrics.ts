// Assembles a running server's metrics: the registry and its meters.
import { bytesFromLatin1, decodeUtf8, id64Hex } from "../../../base/index.ts";
import type { GrpcStats, MethodCounts, ServerCall } from "../../../io/grpc/index.ts";
import {
  type Log,
  redactArguments,
  redactValue,
  type StallMonitor,
} from "../../../io/host/index.ts";
import { nodeClock, nodeHost, nodeProcessStats } from "../../../io/host/node/index.ts";
import type { RequestListener } from "../../../io/http/index.ts";
import type { Autopilot } from "../../extensions/autopilot/index.ts";
import type { Healer } from "../../extensions/healing/index.ts";
import type { HealthCounts, ProcessVariables } from "../../http/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import {
  addAutopilotMetrics,
  addGrpcMetrics,
  addHandshakeMetrics,
  addProcessMetrics,
  addRepairMetrics,
  addRestartMetrics,
  addCatchUpMetrics,
  addStorageMetrics,
  DiskMeters,
  etcdFamilies,
  feedServer,
  gauge,
  methodCounts,
  metricsListener,
  MetricsRegistry,
  NetworkMeters,
} from "../../metrics/index.ts";
import { type Config, type FeatureGates, type GateName, gateStage } from "../../config/index.ts";
import type { ListenContext } from "../listen/listen-context.ts";
import { gitSha, quorateVersion } from "../version.ts";
import { watchRootPassword } from "./root-password.ts";

/** Limits the values of a label that clients control. Further versions are counted as "unknown". */
const clientVersionsMax = 32;

export class ServerMetrics {
  readonly registry = new MetricsRegistry();
  readonly disk = new DiskMeters(nodeClock);
  readonly network = new NetworkMeters();
  readonly methods: ReadonlyMap<string, MethodCounts>;
  readonly variables: ProcessVariables;
  readonly listener: RequestListener;
  readonly #gates: FeatureGates;
  readonly #hasWalDirectory: boolean;
  readonly #clients = new Map<string, { unary: number; stream: number }>();

  constructor(
    config: Config,
    log: Log,
    { handshakes, peerFailures, startFiles }: ListenContext,
    healer: Pick<Healer, "status">,
    autopilot?: Pick<Autopilot, "status">,
  ) {
    const { registry } = this;
    addHandshakeMetrics(registry, handshakes);
    addRestartMetrics(registry, startFiles, peerFailures);
    addRepairMetrics(registry, () => healer.status);
    if (autopilot !== undefined) addAutopilotMetrics(registry, () => autopilot.status);
    this.#gates = config.gates;
    this.#hasWalDirectory = Boolean(config.walDirectory);
    this.methods = methodCounts({ isTimed: config.metrics === "extensive" });
    const scrapes = { ok: 0, failed: 0 };
    const stats = nodeProcessStats();
    registry.add(etcdFamilies);
    addGrpcMetrics(registry, this.methods);
    addProcessMetrics(registry, stats, scrapes);
    this.disk.feed(registry);
    addFreeSpace(registry, config);
    this.listener = metricsListener(registry, scrapes, log);
    this.variables = {
      commandLine: redactArguments(process.argv.slice(1)),
      settings: Object.fromEntries(
        Array.from(config.settings, ([name, value]) => [name, redactValue(name, value)]),
      ),
      isRootPasswordStale: watchRootPassword(config.rootPasswordFile ?? ""),
      fileLimit: () => stats().fileLimit,
      memory: () => {
        const { heapUsedBytes, heapBytes, residentBytes, allocatedBytes, externalBytes } = stats();
        return {
          Alloc: heapUsedBytes,
          TotalAlloc: allocatedBytes,
          Sys: residentBytes,
          HeapAlloc: heapUsedBytes,
          HeapSys: heapBytes,
          HeapIdle: heapBytes - heapUsedBytes,
          HeapInuse: heapUsedBytes,
          OtherSys: externalBytes,
        };
      },
    };
  }

  /**
   * Counts a call by the API version that its client reports. Returns false if that is not UTF-8
   * (newUnaryInterceptor).
   */
  count(call: ServerCall, kind: "unary" | "stream"): boolean {
    const claimed = call.metadata.get("client-api-version") ?? "unknown";
    let counts = this.#clients.get(claimed);
    if (counts === undefined) {
      if (decodeUtf8(bytesFromLatin1(claimed)) === undefined) return false;
      const version = this.#clients.size < clientVersionsMax ? claimed : "unknown";
      counts = this.#clients.get(version) ?? { unary: 0, stream: 0 };
      this.#clients.set(version, counts);
    }
    counts[kind]++;
    return true;
  }

  feedStalls({ delays, busy }: StallMonitor): void {
    this.registry.feedValue("quorate_event_loop_delay_seconds", () => delays);
    this.registry.feedValue("quorate_event_loop_busy_seconds", () => busy);
  }

  feed(member: EtcdMember, grpc: () => GrpcStats, health: HealthCounts): void {
    const { cluster, memberId } = member;
    const isMember = (hex: string): boolean =>
      cluster.members().some(({ id }) => id64Hex(id) === hex);
    addStorageMetrics(this.registry, member);
    addCatchUpMetrics(this.registry, member);
    addFullDisks(this.registry, member, { hasWalDirectory: this.#hasWalDirectory });
    this.network.feed(this.registry, memberId, isMember);
    feedServer(this.registry, {
      member,
      grpc,
      health,
      clients: this.#clients,
      gates: gatesOf(this.#gates),
      runtime: `node ${process.version}`,
      build: [quorateVersion(), gitSha],
    });
  }
}

function addFreeSpace(registry: MetricsRegistry, { dataDirectory, walDirectory }: Config): void {
  const help = "Free space for the data directory, and for --wal-dir.";
  registry.addSamples(gauge("quorate_disk_free_bytes", help, { labels: ["directory"] }), () =>
    Object.entries({ data: dataDirectory, wal: walDirectory }).flatMap(([directory, path]) => {
      try {
        return path ? { labels: [directory], value: nodeHost.disk.freeBytes(path) } : [];
      } catch {
        // A failing disk must not prevent the other metrics from being reported.
        return [];
      }
    }),
  );
}

function addFullDisks(
  registry: MetricsRegistry,
  { fullDisk }: EtcdMember,
  { hasWalDirectory }: { readonly hasWalDirectory: boolean },
): void {
  const help = "1 while the member refuses writes because the disk of this directory is full.";
  registry.addSamples(gauge("quorate_disk_full", help, { labels: ["directory"] }), () => {
    const states = hasWalDirectory
      ? { data: fullDisk.isDatabaseFull, wal: fullDisk.isLogFull }
      : { data: fullDisk.isFull };
    return Object.entries(states).map(([directory, isFull]) => ({
      labels: [directory],
      value: Number(isFull),
    }));
  });
}

const gatesOf = (gates: FeatureGates): Record<string, { isOn: boolean; stage: string }> =>
  Object.fromEntries(
    Object.entries(gates).map(([name, isOn]) => [
      name,
      { isOn, stage: gateStage(name as GateName) },
    ]),
  );
