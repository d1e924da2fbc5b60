// The members' certificate, renewed while they run. Each client port speaks both TLS and clear text.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:tls";
import { CertificateFolder, type Issued } from "../../integration/tls/certificates.ts";

export interface Certificates extends Disposable {
  readonly caFile: string;
  readonly flagsAt: (clientUrl: string) => string[];
  /** Writes a new key and certificate over the old ones, and checks that every member shows them. */
  renew(endpoints: readonly string[]): Promise<void>;
}

export async function makeCertificates(): Promise<Certificates> {
  const folder = new CertificateFolder();
  const ca = await folder.authority("ca");
  const issue = (): Promise<Issued> =>
    folder.issue("server", { hosts: ["127.0.0.1"], usages: ["serverAuth"] }, ca);
  const { certFile, keyFile } = await issue();
  return {
    caFile: ca.certFile,
    flagsAt: (url) => [
      `--listen-client-urls=${url},${url.replace("http:", "https:")}`,
      `--cert-file=${certFile}`,
      `--key-file=${keyFile}`,
    ],
    async renew(endpoints) {
      const { serialNumber } = await issue();
      for (const endpoint of endpoints) assert.equal(await serialAt(endpoint, ca), serialNumber);
    },
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}

async function serialAt(endpoint: string, ca: Issued): Promise<bigint> {
  const { hostname, port } = new URL(`https://${endpoint}`);
  const socket = connect({ host: hostname, port: Number(port), ca: ca.cert });
  await once(socket, "secureConnect");
  const { serialNumber } = socket.getPeerCertificate();
  socket.destroy();
  return BigInt(`0x${serialNumber}`);
}
