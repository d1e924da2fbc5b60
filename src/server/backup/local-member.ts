// What a backup inside a member reads directly, without an RPC.
import { authVersionOf, type LocalMember } from "../../backup/index.ts";
import type { EtcdMember } from "../member/index.ts";

export const localMember = (server: EtcdMember): LocalMember => ({
  backend: () => server.backend.backend,
  revision: () => server.store.currentRevision,
  authVersion: () => authVersionOf(server.auth),
  copy: () =>
    new Promise((resolve, reject) => {
      server.backend.durable.snapshot((copy) =>
        copy instanceof Error ? reject(copy) : resolve(copy),
      );
    }),
});
