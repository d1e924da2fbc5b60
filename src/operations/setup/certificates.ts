// Issues, renews and lists the certificates of the setup's folder.
import { type Certificate, CertificatePool, whyNotValidFor } from "../../io/x509/index.ts";
import { refuse } from "../machine/index.ts";
import { certificatesOf, type Identity, issueInto } from "./authority.ts";
import { fileNameOf, writeMachineFiles } from "./machine-file.ts";
import {
  checkName,
  hostOf,
  type MemberList,
  membersOf,
  variablesIn,
  withoutBrackets,
} from "./member-list.ts";
import type { SetupFolder } from "./setup-folder.ts";

const usageIds = { serverAuth: "1.3.6.1.5.5.7.3.1", clientAuth: "1.3.6.1.5.5.7.3.2" } as const;
const bothUsages = ["serverAuth", "clientAuth"] as const;

const membersIn = (folder: SetupFolder): MemberList =>
  membersOf(variablesIn(folder.read("etcd.conf") ?? ""));

/** The common names that the peer port takes for a member's. */
const peerNamesOf = (folder: SetupFolder): string[] =>
  variablesIn(folder.read("etcd.conf") ?? "")["ETCD_PEER_CERT_ALLOWED_CN"]?.split(",") ?? [];

export const certificateOf = (folder: SetupFolder, name: string): Certificate | undefined =>
  certificatesOf(folder.read(`${name}.crt`))[0];

const hostsOf = ({ names }: Certificate): string[] => [...names.dnsNames, ...names.ipAddresses];

/** The certificates that a CA of this setup has signed, by their names without `.crt`. */
export function issuedIn(folder: SetupFolder): Map<string, Certificate> {
  const pool = new CertificatePool(
    ["ca.crt", "ca.retired.crt"].map((name) => folder.read(name) ?? ""),
  );
  const issued = new Map<string, Certificate>();
  for (const name of folder.list(".crt").map((file) => file.slice(0, -4))) {
    const certificate = certificateOf(folder, name);
    if (certificate === undefined || certificate.x509.ca || /^ca(?:\.|$)/.test(name)) continue;
    if (pool.trustEndMs([certificate]) !== undefined) issued.set(name, certificate);
  }
  return issued;
}

/** A member keeps the further hosts of its last certificate, unless it has moved. */
export function memberIdentity(folder: SetupFolder, name: string, host: string): Identity {
  const last = certificateOf(folder, name);
  const hasStayed = last !== undefined && whyNotValidFor(last.names, host) === undefined;
  const allowed = peerNamesOf(folder);
  const keepsName =
    last !== undefined && (allowed.length === 0 || allowed.includes(last.names.commonName));
  return {
    subject: keepsName ? last.subjectDer : { commonName: allowed[0] ?? "member" },
    usages: bothUsages,
    hosts: hasStayed ? hostsOf(last) : [withoutBrackets(host)],
  };
}

/** A nameless certificate names no user, as the JSON API demands. */
export async function issueUser(
  folder: SetupFolder,
  name: string,
  { isNameless, days }: { isNameless: boolean; days: number },
): Promise<void> {
  checkName(name);
  if (membersIn(folder).has(name))
    refuse(`${name} is a member. Renew it with: quorate certs renew ${name}`);
  if (["member", ...peerNamesOf(folder)].includes(name))
    refuse(`the peer port would take the user "${name}" for a member`);
  const existing = certificateOf(folder, name);
  if (existing?.names.commonName === (isNameless ? "" : name)) {
    folder.notes.push(`${name}.crt exists. For a new one, run: quorate certs renew ${name}`);
    return;
  }
  if (folder.has(`${name}.crt`) || folder.has(`${name}.key`))
    refuse(`${name}.crt or ${name}.key exists, and is something else; choose another name`);
  const subject = isNameless ? { organization: name } : { commonName: name };
  await issueInto(folder, name, { subject, usages: ["clientAuth"], hosts: [] }, days);
  folder.notes.push(`Give the client ca.crt, ${name}.crt and ${name}.key.`);
}

/** Gives each a new key and certificate for the same subject. Without names it renews all. */
export async function renewCertificates(
  folder: SetupFolder,
  names: readonly string[],
  days?: number,
): Promise<void> {
  const [members, issued] = [membersIn(folder), issuedIn(folder)];
  const known = [...new Set([...members.keys(), ...issued.keys()])];
  if (known.length === 0) refuse(`${folder.path} has no certificates of a setup`);
  const chosen =
    names.length === 0
      ? known
      : names.map((name) => (known.includes(name) ? name : name.replace(/\.crt$/, "")));
  for (const name of chosen) {
    if (!known.includes(name))
      refuse(`this folder has no certificate "${name}" of its CA; it has ${known.join(", ")}`);
    const [urls, last] = [members.get(name), issued.get(name)];
    if (/(?:^|, )(?:URI|email|othername):/.test(last?.x509.subjectAltName ?? ""))
      folder.notes.push(
        `The new ${name}.crt has only the host names and addresses of the old one's alternative names.`,
      );
    const identity =
      urls === undefined ? identityOf(last!) : memberIdentity(folder, name, hostOf(urls));
    await issueInto(folder, name, identity, days);
  }
  // The console's certificate travels in the machines' files too.
  const installed = Object.values(variablesIn(folder.read("etcd.conf") ?? "")).map(fileNameOf);
  const others = chosen.filter((name) => !members.has(name) && !installed.includes(`${name}.crt`));
  if (others.length > 0)
    folder.notes.push(`Give the new .crt and .key to whoever uses them: ${others.join(", ")}.`);
  writeMachineFiles(folder);
}

const identityOf = (last: Certificate): Identity => ({
  subject: last.subjectDer,
  usages: bothUsages.filter((usage) =>
    (last.x509.keyUsage as string[] | undefined)?.includes(usageIds[usage]),
  ),
  hosts: hostsOf(last),
});

interface Listed {
  readonly file: string;
  readonly kind: "ca" | "member" | "user";
  readonly commonName: string;
  readonly hosts: readonly string[];
  readonly issuer: string;
  /** When it stops working: at its own end, or at its CA's. Undefined if ca.crt does not trust it. */
  readonly endMs: number | undefined;
}

export function listCertificates(folder: SetupFolder): Listed[] {
  const pool = new CertificatePool([
    folder.read("ca.crt") ?? refuse(`${folder.path} has no ca.crt`),
  ]);
  const members = membersIn(folder);
  const row = (name: string, kind: Listed["kind"], certificate: Certificate): Listed => {
    const trustEndMs = pool.trustEndMs([certificate]);
    return {
      file: `${name}.crt`,
      kind,
      commonName: certificate.names.commonName,
      hosts: hostsOf(certificate),
      issuer: /^CN=(.*)/m.exec(certificate.x509.issuer)?.[1] ?? "",
      endMs: trustEndMs && Math.min(trustEndMs, certificate.notAfterMs),
    };
  };
  const issued = issuedIn(folder);
  for (const name of members.keys()) {
    const certificate = certificateOf(folder, name);
    if (certificate !== undefined) issued.set(name, certificate);
  }
  return [
    ...pool.certificates.map((one) => row("ca", "ca", one)),
    ...[...issued].map(([name, one]) =>
      row(name, members.has(name) || hostsOf(one).length > 0 ? "member" : "user", one),
    ),
  ];
}
