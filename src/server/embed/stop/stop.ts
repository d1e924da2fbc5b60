// Stops a member so that its clients notice as little as possible (docs/adr/0035-orderly-stop.md).
// It first lets running calls finish and sends clients elsewhere, then stores the last changes in
// the backup, transfers the leadership, and closes the files.
import type { DiskLock } from "../../../io/host/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import type { ListenContext } from "../listen/listen-context.ts";
import type { Admitted } from "../admission/await-cluster.ts";
import type { ClientDrain } from "./client-drain.ts";
import { closingFields } from "../run/log-lines.ts";

interface Parts {
  readonly member: EtcdMember;
  readonly admitted: Admitted;
  readonly background: { readonly alive: NodeJS.Timeout; stop(): void };
  readonly drain: ClientDrain;
  readonly backup: { stop(): Promise<unknown> } | undefined;
  readonly times: { anchor(): void };
  /** What stays open until Raft has stopped. */
  readonly opened: readonly { close(): unknown }[];
  readonly closeMethods: () => Promise<unknown>;
  readonly directoryLock: DiskLock;
}

interface Stops {
  /** See `RunningServer.stop`. */
  readonly stop: (how?: "in order" | "at once") => Promise<void>;
  /** See `FullDiskPorts.leave`. */
  readonly leave: (reason: Error) => void;
}

/** The member stops once, for the first reason that arises. */
export function stopsOf(context: ListenContext, parts: Parts, fail: (error: Error) => void): Stops {
  let stopped: Promise<void> | undefined;
  const stop: Stops["stop"] = (how) => (stopped ??= stopMember(context, parts, how));
  const leave = (reason: Error): void => {
    if (stopped === undefined) stop().then(() => fail(reason), fail);
  };
  return { stop, leave };
}

async function stopMember(
  { config, log }: ListenContext,
  {
    member,
    admitted,
    background,
    drain,
    backup,
    times,
    opened,
    closeMethods,
    directoryLock,
  }: Parts,
  how: "in order" | "at once" = "in order",
): Promise<void> {
  const isOrderly = how === "in order";
  const { autopilot } = admitted;
  // A member with a full disk knows that the others do not need it, and may be unable to complete
  // any request. It has begun to transfer the leadership.
  const { isLeaving } = member.fullDisk;
  if (isOrderly && !isLeaving && autopilot)
    await new Promise<void>((done) => autopilot.awaitStop(done));
  const fields = closingFields(config);
  log.info("closing etcd server", fields);
  admitted.stop?.();
  background.stop();
  const handOver = (): Promise<void> =>
    new Promise((done) => member.duties.leadership.handOver(done));
  // Transfer the leadership first. Many reconnecting clients can keep the other members so busy
  // that an election fails.
  if (isOrderly && !isLeaving && member.loop.isLeader && drain.hasManyConnections) await handOver();
  await (isOrderly ? drain.begin("the member is stopping", { isFinal: isLeaving }) : drain.close());
  await backup?.stop();
  if (isOrderly) await handOver();
  times.anchor();
  await new Promise<void>((done) => member.stop(() => done()));
  await Promise.all([drain, ...opened].map(async (each) => each.close()));
  await closeMethods();
  directoryLock.release();
  clearInterval(background.alive);
  log.info("closed etcd server", fields);
}
