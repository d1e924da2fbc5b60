// The cluster a command is about.
import { connect, type Etcd, EtcdError, isCompacted } from "../../client/index.ts";
import { type Call, ExitError } from "../command-line/index.ts";
import { readSettings, type Settings } from "../etcdctl/cluster/index.ts";
import { shownText } from "./shown.ts";
import { oldestRevision } from "./versions.ts";

export type ClusterAccess = Pick<Settings, "endpoints" | "tls" | "login" | "commandTimeoutMs">;

export const connectWith = ({ endpoints, login, tls, commandTimeoutMs }: ClusterAccess): Etcd =>
  connect({
    endpoints,
    username: login.username || undefined,
    password: login.password || undefined,
    token: login.token || undefined,
    timeoutMs: commandTimeoutMs,
    tls: tls && {
      caFile: tls.cacert || undefined,
      certFile: tls.cert || undefined,
      keyFile: tls.key || undefined,
      serverName: tls.serverName || undefined,
      insecureSkipVerify: tls.skipsVerification,
    },
  });

/** Runs `work` with a client. A failure prints one line, with advice where possible. */
export async function withEtcd(
  call: Call,
  work: (etcd: Etcd, settings: Settings) => Promise<number | void>,
): Promise<number | void> {
  const settings = await readSettings(call);
  try {
    await using etcd = connectWith(settings);
    return await work(etcd, settings).catch(async (error: unknown) => {
      if (!isCompacted(error)) throw error;
      const oldest = await oldestRevision(etcd, call.arguments[0]);
      throw new ExitError(1, `that history is compacted; the oldest revision left is ${oldest}`);
    });
  } catch (error) {
    throw error instanceof EtcdError ? new ExitError(1, shownText(error.message)) : error;
  }
}
