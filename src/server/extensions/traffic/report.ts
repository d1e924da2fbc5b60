// Sums flows into the rows of a report.
import { emptyBytes, latin1FromBytes } from "../../../base/index.ts";
import { Code, EtcdError } from "../../../core/errors/index.ts";
import { makeTrafficRow, type TrafficRow } from "../../../core/proto/index.ts";
import { costMsOf, type Flow } from "./flow.ts";

const dimensions = ["client", "address", "method", "prefix"] as const;
export type Dimension = (typeof dimensions)[number];

/** The weight of unread bytes in the ranking: 10 MB count as one second of CPU time. */
const unreadBytesPerUs = 10;
/**
 * The weight of waiting in the ranking, for work that runs on other threads: a hundred waiting
 * calls count as one busy core.
 */
const waitUsPerUs = 100;

/** @throws InvalidArgument for a name that is not a dimension */
export function dimensionsOf(names: readonly string[]): readonly Dimension[] {
  const unknown = names.find((name) => !dimensions.includes(name as Dimension));
  if (unknown === undefined) return names.length === 0 ? dimensions : (names as Dimension[]);
  const known = dimensions.join(", ");
  throw new EtcdError(Code.InvalidArgument, `quorate: traffic can be grouped by ${known}`);
}

const weightOf = (row: TrafficRow): number =>
  row.cpuUs + row.unreadBytes / unreadBytesPerUs + row.waitUs / waitUsPerUs;

/**
 * Returns one row for each combination of the dimensions, heaviest first. A row's address is that of its
 * heaviest connection. `cpuPerCost` converts cost into processor time.
 */
export function rowsOf(
  flows: Iterable<Flow>,
  groupBy: readonly Dimension[],
  cpuPerCost: number,
): TrafficRow[] {
  const groups = new Map<string, { row: TrafficRow; costs: Map<string, number> }>();
  const has = (dimension: Dimension): boolean => groupBy.includes(dimension);
  for (const flow of flows) {
    const { name, host } = has("client") ? flow.client : { name: "", host: "" };
    const method = has("method") ? flow.method : "";
    const prefix = has("prefix") ? flow.prefix : emptyBytes;
    const address = has("address") ? flow.address : "";
    const key = `${host} ${address} ${method} ${name.length} ${name}${latin1FromBytes(prefix)}`;
    const group = groups.get(key) ?? {
      row: makeTrafficRow({ user: name, host, method, prefix }),
      costs: new Map<string, number>(),
    };
    groups.set(key, group);
    const before = weightOf(group.row);
    add(group.row, flow, cpuPerCost);
    const { costs, row } = group;
    costs.set(flow.address, (costs.get(flow.address) ?? 0) + weightOf(row) - before);
    if (costs.get(flow.address)! > (costs.get(row.address) ?? -1)) row.address = flow.address;
    row.connections = costs.size;
  }
  return Array.from(groups.values(), ({ row }) => row).toSorted(
    (a, b) => weightOf(b) - weightOf(a),
  );
}

function add(row: TrafficRow, flow: Flow, cpuPerCost: number): void {
  const counts = flow.inWindow();
  row.calls += counts.calls;
  row.refusedCalls += counts.refusedCalls;
  row.receivedBytes += counts.receivedBytes;
  row.sentBytes += Math.max(0, counts.sentBytes);
  row.cpuUs += Math.max(0, Math.round(1000 * costMsOf(counts) * cpuPerCost));
  row.waitUs += Math.round(1000 * counts.waitMs);
  row.watchers += flow.watchers;
  row.unreadBytes += flow.unreadBytes;
}

/** The heaviest method and prefix of the heaviest client. */
export function heaviestOf(flows: Iterable<Flow>, cpuPerCost: number): TrafficRow | undefined {
  const [client] = rowsOf(flows, ["client"], cpuPerCost);
  return rowsOf(flows, ["client", "method", "prefix"], cpuPerCost).find(
    ({ user, host }) => user === client?.user && host === client.host,
  );
}
