// Checks endpoints that DNS has named, as the proxies do (etcdmain/util.go, discoverEndpoints).
import { type CertificatePool, connectTls, verifyingServer } from "../../io/x509/index.ts";

const handshakeTimeoutMs = 5000;

interface CheckedEndpoints {
  readonly trusted: string[];
  /** The reason for each endpoint that was rejected. */
  readonly problems: string[];
}

/**
 * Returns the endpoints that present a valid certificate for the queried domain. The check is
 * needed because DNS responses can be forged.
 */
export async function checkEndpoints(
  endpoints: readonly string[],
  trust: { readonly serverName: string; readonly roots: CertificatePool },
): Promise<CheckedEndpoints> {
  const problemOf = (endpoint: string): Promise<string | undefined> =>
    new Promise((resolve) => {
      const [, host, port] = /^https:\/\/(.+):(\d+)$/.exec(endpoint) ?? [];
      if (host === undefined) return resolve(`"${endpoint}" is insecure`);
      const socket = connectTls({
        host,
        port: Number(port),
        ...verifyingServer(trust),
        timeout: handshakeTimeoutMs,
      });
      const end = (problem?: string): void => {
        socket.destroy();
        resolve(problem && `"${endpoint}" failed to dial (${problem})`);
      };
      socket.once("secureConnect", () => socket.destroyed || end());
      socket.once("timeout", () => end("i/o timeout"));
      socket.on("error", (error: Error) => end(error.message || "connection refused"));
    });
  const problems = await Promise.all(endpoints.map(problemOf));
  return {
    trusted: endpoints.filter((_, at) => problems[at] === undefined),
    problems: problems.filter((problem) => problem !== undefined),
  };
}
