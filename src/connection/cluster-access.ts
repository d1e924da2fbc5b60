// Where a cluster is, and how to sign in to it.
import {
  errorText,
  escapeForTerminal,
  isPlainText,
  OperationError,
  parseEndpoint,
} from "../base/index.ts";
import { connect, type Etcd, type TlsOptions } from "../client/index.ts";
import { defaultRoots } from "../io/http/index.ts";
import { tokenOfConnection, type TokenSource } from "./tokens/index.ts";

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
  readonly login: {
    readonly username: string;
    readonly password: string;
    readonly token: string | TokenSource;
  };
  readonly commandTimeoutMs: number;
}

export function connectWith({ endpoints, login, tls, commandTimeoutMs }: ClusterAccess): Etcd {
  if (endpoints.length === 0) throw new OperationError("etcdclient: no available endpoints");
  const plain = endpoints.find(isPlainText);
  if (tls !== undefined && plain !== undefined)
    throw new OperationError(
      `TLS was asked for, but ${parseEndpoint(plain).text} is not encrypted: use https://, ` +
        "or remove the TLS flags, such as --cacert, and their ETCDCTL_ variables",
    );
  try {
    return connect({
      endpoints,
      username: login.username || undefined,
      password: login.password || undefined,
      token: tokenOfConnection(login.token) || undefined,
      timeoutMs: commandTimeoutMs,
      // The server's own limit decides how large a value may be.
      sendBytesMax: 2 ** 31 - 1,
      tls: tlsOptionsOf({ endpoints, tls }),
    });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    throw new OperationError(
      `cannot read --cacert, --cert or --key: ${escapeForTerminal(errorText(error))}`,
    );
  }
}

/** The access to client URLs that members advertise. As in etcdctl, `http://` needs no TLS settings. */
export function accessAt(access: ClusterAccess, urls: readonly string[]): ClusterAccess {
  const encrypted = urls.filter((url) => !isPlainText(url));
  if (access.tls !== undefined && encrypted.length > 0) return { ...access, endpoints: encrypted };
  return { ...access, endpoints: urls, tls: undefined };
}

/** Without a CA file the machine's roots are trusted, as by etcdctl. */
function tlsOptionsOf({
  endpoints,
  tls,
}: Pick<ClusterAccess, "endpoints" | "tls">): TlsOptions | undefined {
  if (tls === undefined && !endpoints.every((url) => /^(?:https|unixs):/i.test(url)))
    return undefined;
  return {
    ...(tls?.cacert ? { caFile: tls.cacert } : { ca: defaultRoots().join("\n") }),
    certFile: tls?.cert || undefined,
    keyFile: tls?.key || undefined,
    serverName: tls?.serverName || undefined,
    insecureSkipVerify: tls?.skipsVerification,
  };
}
