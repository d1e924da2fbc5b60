// The setup's certificate authority: ca.key, and the certificate in ca.crt that belongs to it.
import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
} from "node:crypto";
import { type CertificateTemplate, writeCertificate } from "../../io/http/index.ts";
import { type Certificate, CertificatePool } from "../../io/x509/index.ts";
import { refuse } from "../machine/index.ts";
import type { SetupFolder } from "./setup-folder.ts";

const dayMs = 86_400_000;
const authorityDays = 3650;
/** A machine whose clock is a little behind must accept a new certificate. */
const backdatedMs = 3_600_000;

export interface Authority {
  readonly certificate: Certificate;
  readonly key: KeyObject;
}

export type Identity = Pick<CertificateTemplate, "subject" | "usages" | "hosts">;

/** A certificate and its key, as PEM. */
interface Issued {
  readonly cert: string;
  readonly key: string;
}

export const certificatesOf = (pem = ""): readonly Certificate[] =>
  new CertificatePool([pem]).certificates;

export const pemOf = (certificates: readonly Certificate[]): string =>
  certificates.map(({ x509 }) => x509.toString()).join("");

export const includes = (list: readonly Certificate[], { x509 }: Certificate): boolean =>
  list.some((each) => each.x509.raw.equals(x509.raw));

const dateOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

export function readAuthority(folder: SetupFolder, keyName = "ca.key"): Authority {
  const text =
    folder.read(keyName) ??
    refuse(
      `${folder.path} has no ${keyName}. Run this in the setup's folder, with the CA's key in it`,
    );
  let key: KeyObject;
  try {
    // An empty passphrase keeps OpenSSL from asking at the terminal.
    key = createPrivateKey({ key: text, passphrase: "" });
  } catch {
    refuse(`${keyName} is not a private key in PEM without a passphrase`);
  }
  const [certificate] = certificatesOf(folder.read("ca.crt"))
    .filter(({ x509 }) => x509.checkPrivateKey(key))
    .toSorted((a, b) => b.notAfterMs - a.notAfterMs);
  if (certificate === undefined) refuse(`${keyName} is not the key of any certificate in ca.crt`);
  if (certificate.notAfterMs < Date.now())
    refuse(
      `the CA ended on ${dateOf(certificate.notAfterMs)}. Replace it: quorate certs rotate-ca`,
    );
  return { certificate, key };
}

/** Each CA has a name of its own, because OpenSSL tries only one of several with the same name. */
export function createAuthority(): Promise<Issued> {
  const subject = { commonName: `etcd-ca-${randomBytes(4).toString("hex")}` };
  return issue({ subject, usages: [], hosts: [] }, authorityDays, undefined);
}

/** Without an authority, the certificate is a CA that signs itself. */
export async function issue(
  identity: Identity,
  days: number,
  authority: Authority | undefined,
): Promise<Issued> {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const keyId = createHash("sha256")
    .update(publicKey.export({ format: "der", type: "spki" }))
    .digest();
  const template = {
    ...identity,
    serialNumber: BigInt(`0x${randomBytes(16).toString("hex")}`),
    issuer: authority?.certificate.subjectDer ?? identity.subject,
    notBefore: new Date(Date.now() - backdatedMs),
    notAfter: new Date(Date.now() + days * dayMs),
    publicKey,
    isAuthority: authority === undefined,
    keyIds: { subject: keyId.subarray(0, 20), issuer: authority?.certificate.keyId },
  };
  return {
    cert: await writeCertificate(template, authority?.key ?? privateKey),
    key: String(privateKey.export({ format: "pem", type: "sec1" })),
  };
}

/** Writes NAME.crt and NAME.key, signed by the folder's CA. */
export async function issueInto(
  folder: SetupFolder,
  name: string,
  identity: Identity,
  days = 365,
): Promise<void> {
  const authority = readAuthority(folder);
  const { cert, key } = await issue(identity, days, authority);
  folder.write(`${name}.crt`, cert);
  folder.write(`${name}.key`, key);
  const endMs = authority.certificate.notAfterMs;
  const note = `The CA ends first, on ${dateOf(endMs)}. Replace it before then: quorate certs rotate-ca`;
  if (endMs < Date.now() + days * dayMs && !folder.notes.includes(note)) folder.notes.push(note);
}
