// One run of test/peers/kubeload against new members that demand client certificates.
import { statSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../test/e2e/command.ts";
import { freePorts, type Kind } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { CertificateFolder } from "../../test/integration/tls/certificates.ts";
import { peer } from "../../test/peers/peers.ts";
import { tlsListenFlags } from "../load/operator-rows.ts";
import { workFolder } from "../results.ts";

/** What kubeload prints. */
interface Report {
  readonly writesPerSecond: number;
  readonly cpuMicroseconds: number;
  /** By kind of object. */
  readonly p99Milliseconds: Readonly<Record<string, number>>;
  readonly watchLagMilliseconds: number;
  /** Counts by the error's text. */
  readonly failures: Readonly<Record<string, number>>;
}

export interface Outcome extends Report {
  /** The database size of the largest member. */
  readonly fileBytes: number;
  readonly residentPeakBytes: number;
}

const quotaBytes = 32 * 2 ** 30;

/** Starts the members, runs kubeload with these flags, and removes them. Throws if kubeload fails. */
export async function runLoad(
  kind: Kind,
  members: number,
  flags: readonly string[],
): Promise<Outcome> {
  using folder = new CertificateFolder();
  const ca = await folder.authority("ca");
  // Go's etcd presents its own certificate when its gateway calls its gRPC port.
  const usages = ["serverAuth", "clientAuth"] as const;
  const server = await folder.issue("server", { hosts: ["127.0.0.1"], usages }, ca);
  const client = await folder.issue(
    "client",
    { commonName: "kube-apiserver", usages: ["clientAuth"] },
    ca,
  );
  const ports = await freePorts(2 * members);
  const endpoints: string[] = [];
  await using cluster = await TestCluster.start(
    Array.from({ length: members }, () => kind),
    {
      parents: Array.from({ length: members }, workFolder),
      flags: [
        `--quota-backend-bytes=${quotaBytes}`,
        `--cert-file=${server.certFile}`,
        `--key-file=${server.keyFile}`,
        `--trusted-ca-file=${ca.certFile}`,
        "--client-cert-auth",
      ],
      flagsAt: (plainUrl) => {
        const [tlsUrl, httpUrl] = [
          `https://127.0.0.1:${ports.pop()}`,
          `http://127.0.0.1:${ports.pop()}`,
        ];
        endpoints.push(tlsUrl);
        return tlsListenFlags({ plainUrl, tlsUrl, httpUrls: httpUrl });
      },
    },
  );
  const args = [
    `-endpoints=${endpoints.join(",")}`,
    `-cacert=${ca.certFile}`,
    `-cert=${client.certFile}`,
    `-key=${client.keyFile}`,
    `-pids=${cluster.members.map(({ pid }) => pid).join(",")}`,
    ...flags,
  ];
  const done = await run(peer("kubeload"), args, { waitMillisecondsMax: 900_000 });
  if (done.code !== 0) throw new Error(`kubeload on ${kind}: ${done.stderr}`);
  const sizes = cluster.members.map(
    (one) => statSync(join(one.dataDirectory, "member/snap/db")).size,
  );
  return {
    ...(JSON.parse(done.stdout) as Report),
    fileBytes: Math.max(...sizes),
    residentPeakBytes: Math.max(...cluster.members.map((one) => one.usage().residentPeakBytes)),
  };
}
