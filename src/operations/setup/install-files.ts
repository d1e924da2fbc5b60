// Decides which of a machine file's certificates and secrets replace the machine's own.
import { existsSync } from "node:fs";
import { whyNotValidFor } from "../../io/x509/index.ts";
import type { Config } from "../../server/config/index.ts";
import { readIfExists, refuse } from "../machine/index.ts";
import { certificatesOf, includes, pemOf } from "./authority.ts";
import { type Baseline, digestOf, fileNameOf, type MachineFile } from "./machine-file.ts";
import { variablesIn } from "./member-list.ts";

interface Placed {
  /** The text that each file shall have, by its path. The CAs come first. */
  readonly texts: Map<string, string>;
  /** A member reads certificates at each handshake, and the other files only when it starts. */
  readonly needsRestart: boolean;
  readonly notes: string[];
}

/** The console reads these again when they change. */
const isConsoleTls = (flag: string): boolean =>
  /^quorate-console-(?:https-)?(?:cert|key)$/.test(flag);

/** A backup key is rotated by a new first line, which loses no key. */
function keepsLines(text: string, own: string): boolean {
  const [lines, owned] = [text, own].map((one) => new Set(one.match(/\S.*\S/g)));
  return lines!.size > owned!.size && [...owned!].every((line) => lines!.has(line));
}

/** `config` is what the member will start with. Each file goes where that names it. */
export function placeFiles(
  file: MachineFile,
  { config, baseline, allowsOlder }: { config: Config; baseline: Baseline; allowsOlder: boolean },
): Placed {
  const [authorities, others] = [new Map<string, string>(), new Map<string, string>()];
  const notes: string[] = [];
  let needsRestart = false;
  for (const [variable, value] of Object.entries(variablesIn(file.settings))) {
    const flag = variable.slice("ETCD_".length).toLowerCase().replaceAll("_", "-");
    const [name, path] = [fileNameOf(value), config.settings.get(flag)];
    if (name === undefined || !path) continue;
    const text = file.files[name];
    if (text === undefined) {
      if (!existsSync(path))
        refuse(
          `the member needs ${path}, which the workstation's folder lacked. Copy it from another machine`,
        );
      continue;
    }
    const own = readIfExists(path);
    if (flag.endsWith("trusted-ca-file"))
      authorities.set(path, mergedAuthorities(file, { path, own, text }));
    else if (/^(?:peer-)?(?:client-)?(?:cert|key)-file$/.test(flag)) {
      if (flag.endsWith("cert-file")) checkCertificate(config, flag, text);
      const ownStartMs = own === text ? 0 : (certificatesOf(own)[0]?.notBeforeMs ?? 0);
      if (ownStartMs > file.writtenMs && !allowsOlder) refuseOlder(path);
      others.set(path, text);
    } else if (own === undefined || own === text || isConsoleTls(flag)) others.set(path, text);
    else if (
      /(?:encryption-key|root-password)-file$/.test(flag)
        ? !(flag.endsWith("key-file") && keepsLines(text, own))
        : baseline.digests[name] === digestOf(text)
    ) {
      notes.push(
        `${path} stays as it is, but differs from the workstation's ${name}. Find out which is right, and copy that over the other.`,
      );
    } else {
      others.set(path, text);
      needsRestart = true;
    }
  }
  return { texts: new Map([...authorities, ...others]), needsRestart, notes };
}

export const refuseOlder = (what: string): never =>
  refuse(
    `this file is older than ${what}. Run quorate init on the workstation, and copy the file again.`,
    "To go back to this one, add --allow-older",
  );

/** The machine gains the file's CAs, and loses only those that were retired. */
function mergedAuthorities(
  file: MachineFile,
  { path, own, text }: { path: string; own: string | undefined; text: string },
): string {
  const [present, given, retired] = [
    certificatesOf(own),
    certificatesOf(text),
    certificatesOf(file.retired),
  ];
  if (present.length === 0) return text;
  const isKnown = [...given, ...retired].some(({ x509 }) =>
    present.some((one) => one.x509.publicKey.equals(x509.publicKey)),
  );
  if (!isKnown)
    refuse(
      `${path} holds another CA than this file, which is therefore of another cluster. Use the folder in which this machine's cluster was set up`,
    );
  const merged = [
    ...present.filter((one) => !includes(retired, one)),
    ...given.filter((one) => !includes(present, one)),
  ];
  return pemOf(merged) === pemOf(present) ? own! : pemOf(merged);
}

/** Open connections would hide a certificate that the peers refuse, until the next restart. */
function checkCertificate(config: Config, flag: string, text: string): void {
  const [certificate] = certificatesOf(text);
  if (certificate === undefined) refuse(`this file's --${flag} is no certificate`);
  if (flag.endsWith("client-cert-file")) return;
  const renew = `Run quorate certs renew ${config.name} on the workstation`;
  if (certificate.notAfterMs < Date.now()) refuse(`this file's certificate has expired. ${renew}`);
  const isPeer = flag.startsWith("peer-");
  for (const { scheme, host } of isPeer ? config.advertisePeerUrls : config.advertiseClientUrls) {
    const why = scheme === "https" ? whyNotValidFor(certificate.names, host) : undefined;
    if (why !== undefined)
      refuse(`this file's certificate does not fit the machine's settings: ${why}`);
  }
  const [allowed, { commonName }] = [
    config.settings.get("peer-cert-allowed-cn"),
    certificate.names,
  ];
  if (isPeer && allowed && !allowed.split(",").includes(commonName))
    refuse(
      `this file's certificate is for "${commonName}", but the peers take only ${allowed}. ${renew}`,
    );
}
