// What a backup inside a member reads directly, without an RPC.
import { authVersionOf, type LocalMember } from "../../../backup/index.ts";
import { id64Hex } from "../../../base/index.ts";
import { abortable } from "../../../client/wire/index.ts";
import type { Cancel } from "../../../io/host/index.ts";
import { type EtcdMember, hashAt } from "../../member/index.ts";

/** Roughly how long one step of a hash takes. A put may have to wait for several steps. */
const stepUs = { idle: 2000, besideWrites: 400 };
/** After this time a hash stops pausing, so that it finishes before its revision is compacted. */
const pausingMsMax = 30_000;

/** `pauseMs` gives the pause after each step of a hash; it is 0 while nobody writes. */
export const localMember = (member: EtcdMember, pauseMs = (): number => 0): LocalMember => ({
  backend: () => member.backend.backend,
  revision: () => member.store.currentRevision,
  authVersion: () => authVersionOf(member.auth),
  memberIds: () => ({
    current: member.cluster.members().map(({ id }) => id64Hex(id)),
    removed: member.cluster.removedIds().map(id64Hex),
  }),
  copy: () =>
    new Promise((resolve, reject) => {
      member.backend.durable.snapshot((copy) =>
        copy instanceof Error ? reject(copy) : resolve(copy),
      );
    }),
  hash: (revision, signal) => abortable(pacedHash(member, revision, { signal, pauseMs }), signal),
});

function pacedHash(
  member: EtcdMember,
  revision: number,
  { signal, pauseMs }: { signal: AbortSignal; pauseMs: () => number },
): ReturnType<LocalMember["hash"]> {
  const { clock } = member;
  const pausesUntilMs = clock.nowMs() + pausingMsMax;
  const pace = {
    stepUs: () => (pauseMs() === 0 ? stepUs.idle : stepUs.besideWrites),
    pauseMs: () => (clock.nowMs() < pausesUntilMs ? pauseMs() : 0),
  };
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    let cancel: Cancel | undefined;
    const abort = (): void => cancel?.();
    const done = (hash: Awaited<ReturnType<LocalMember["hash"]>> | Error): void => {
      signal.removeEventListener("abort", abort);
      if (hash instanceof Error) reject(hash);
      else resolve(hash);
    };
    signal.addEventListener("abort", abort);
    cancel = hashAt(member, revision, done, pace);
  });
}
