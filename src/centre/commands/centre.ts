// Opens the configuration centre for a command.
import { randomUUID } from "node:crypto";
import type { Etcd } from "../../client/index.ts";
import { type ClusterAccess, currentUser } from "../../connection/index.ts";
import type { Call } from "../../io/command-line/index.ts";
import { nodeClock } from "../../io/host/node/index.ts";
import { withEtcd } from "../command-support/index.ts";
import { type Centre, openCentre, readPermissions } from "../operations/index.ts";

export const centreOf = (
  { flags }: Call,
  etcd: Etcd,
  access: ClusterAccess,
  signal?: AbortSignal,
): Centre =>
  openCentre({
    etcd,
    signal,
    clock: nodeClock,
    newUuid: randomUUID,
    async identify() {
      const user = await currentUser(etcd, access);
      return { user, permissions: await readPermissions(etcd, user) };
    },
    showsSecrets: flags.isChanged("show-secrets") && flags.bool("show-secrets"),
  });

export const withCentre = (
  call: Call,
  work: (centre: Centre) => Promise<number | void>,
): Promise<number | void> =>
  withEtcd(call, (etcd, settings) => work(centreOf(call, etcd, settings)));

export interface CentreCall extends Call {
  readonly centre: Centre;
}

export const withCentreCall = (
  call: Call,
  work: (call: CentreCall) => Promise<number | void>,
): Promise<number | void> => withCentre(call, (centre) => work({ ...call, centre }));

/** For a command that prints values. */
export async function explainHiding(call: Call, centre: Centre): Promise<void> {
  const why = centre.showsSecrets ? undefined : (await centre.knowledge()).known.whyUnknown;
  if (why !== undefined)
    call.err(
      `values are hidden without --show-secrets, because any of them may be a secret: ${why}\n`,
    );
}
