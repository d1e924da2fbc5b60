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

/** See `RunningServer.stop`. */
export async function stopMember(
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
  if (isOrderly && autopilot) await new Promise<void>((done) => autopilot.awaitStop(done));
  const fields = closingFields(config);
  log.info("closing etcd server", fields);
  admitted.stop?.();
  background.stop();
  const handOver = (): Promise<void> =>
    new Promise((done) => member.duties.leadership.handOver(done));
  // Transfer the leadership first. Many reconnecting clients can keep the other members so busy
  // that an election fails.
  if (isOrderly && member.loop.isLeader && drain.hasManyConnections) await handOver();
  await (isOrderly ? drain.begin("the member is stopping") : drain.close());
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
