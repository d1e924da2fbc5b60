// Where a cluster is, and how to sign in to it.
import { connect, type Etcd } from "../../client/index.ts";

/** An empty string stands for a setting that is not given. */
export interface ClusterAccess {
  readonly endpoints: readonly string[];
  /** Undefined means no TLS, except where an endpoint says https. */
  readonly tls:
    | {
        readonly cert: string;
        readonly key: string;
        readonly cacert: string;
        readonly serverName: string;
        readonly skipsVerification: boolean;
      }
    | undefined;
  readonly login: { readonly username: string; readonly password: string; readonly token: string };
  readonly commandTimeoutMs: number;
}

export const connectWith = ({ endpoints, login, tls, commandTimeoutMs }: ClusterAccess): Etcd =>
  connect({
    endpoints,
    username: login.username || undefined,
    password: login.password || undefined,
    token: login.token || undefined,
    timeoutMs: commandTimeoutMs,
    // The server's own limit decides how large a value may be.
    sendBytesMax: 2 ** 31 - 1,
    tls: tls && {
      caFile: tls.cacert || undefined,
      certFile: tls.cert || undefined,
      keyFile: tls.key || undefined,
      serverName: tls.serverName || undefined,
      insecureSkipVerify: tls.skipsVerification,
    },
  });

/** An operation cannot be done as it was asked. The message is for a person and safe to print. */
export class OperationError extends Error {
  override readonly name: string = "OperationError";
}
