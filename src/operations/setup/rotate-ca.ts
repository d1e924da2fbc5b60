// Replaces the CA in three steps, so that everybody can talk to everybody all the time. After `trust`, all
// trust both CAs. After `switch`, all have certificates of the new one. After `finish`, nobody trusts the old
// one. Each step first asks the members whether the one before has reached them. The folder shows which
// step is next: ca.next.key exists until `switch`, and ca.crt holds a CA of ca.retired.crt until `finish`.
import { errorText } from "../../base/index.ts";
import {
  type Certificate,
  CertificatePool,
  type TlsDialOptions,
  verifyingServer,
} from "../../io/x509/index.ts";
import { refuse } from "../machine/index.ts";
import { fetchPage } from "../metrics/index.ts";
import {
  type Authority,
  certificatesOf,
  createAuthority,
  includes,
  issue,
  pemOf,
  readAuthority,
} from "./authority.ts";
import { issuedIn, renewCertificates } from "./certificates.ts";
import { writeMachineFiles } from "./machine-file.ts";
import { urlsOf } from "./member-list.ts";
import type { SetupFolder } from "./setup-folder.ts";

export const rotationSteps = ["trust", "switch", "finish"] as const;
type Step = (typeof rotationSteps)[number];

const answerTimeoutMs = 10_000;

const trustedIn = (folder: SetupFolder) => certificatesOf(folder.read("ca.crt"));
const retiredIn = (folder: SetupFolder) => certificatesOf(folder.read("ca.retired.crt"));

export function nextRotationStep(folder: SetupFolder): Step {
  if (folder.has("ca.next.key")) return "switch";
  return retiredIn(folder).some((one) => includes(trustedIn(folder), one)) ? "finish" : "trust";
}

/** `skipped` names the members that are not asked, because they are down. */
export async function rotateCa(
  folder: SetupFolder,
  step: Step,
  skipped: readonly string[],
): Promise<void> {
  if (!folder.has("ca.crt") || !folder.has("etcd.conf"))
    refuse(
      `${folder.path} lacks ca.crt or etcd.conf. Run this in the setup's folder, after quorate init`,
    );
  const next = nextRotationStep(folder);
  const isRepeated = rotationSteps[(rotationSteps.indexOf(step) + 1) % 3] === next;
  if (isRepeated && (step !== "finish" || folder.has("ca.retired.crt")))
    folder.notes.push(`The step ${step} is done.`);
  else if (step !== next) refuse(`the next step is: quorate certs rotate-ca ${next}`);
  else await steps[step](folder, skipped);
  folder.notes.push(...afterwards[step]);
}

const afterwards: Record<Step, string[]> = {
  trust: [
    "Give the new ca.crt to every client. One that lacks it fails after the next step.",
    "When all machines and clients have it, run: quorate certs rotate-ca switch",
  ],
  switch: [
    "Nothing here can check the clients. One that keeps its old certificate fails after the next step.",
    "When all machines and clients have their new ones, run: quorate certs rotate-ca finish",
  ],
  finish: ["Give the new ca.crt to every client, so that they stop trusting the old CA too."],
};

const steps: Record<Step, (folder: SetupFolder, skipped: readonly string[]) => Promise<void>> = {
  async trust(folder) {
    const { cert, key } = await createAuthority();
    folder.write("ca.next.key", key);
    folder.write("ca.crt", `${folder.read("ca.crt")!.trimEnd()}\n${cert}`);
    writeMachineFiles(folder);
  },

  async switch(folder, skipped) {
    const next = readAuthority(folder, "ca.next.key");
    // The members' certificates may have expired with their CA, and the request holds no secret.
    const failure = "does not take a certificate of the new CA";
    await askMembers(folder, skipped, {
      authority: next,
      failure,
      rules: verifyingServer({ trustsAnyone: true }),
    });
    const issued = [...issuedIn(folder).values()];
    const hasSigned = (ca: Certificate) =>
      issued.some((one) => one.issuer === ca.subject && one.isSignedBy(ca));
    const old = trustedIn(folder).filter(
      (ca) => !includes([next.certificate], ca) && hasSigned(ca),
    );
    const oldKey = folder.read("ca.key");
    const keptName = `ca.before-${next.certificate.serial.slice(0, 8)}.key`;
    if (oldKey !== undefined) folder.write(keptName, oldKey);
    folder.write("ca.retired.crt", pemOf([...retiredIn(folder), ...old]));
    folder.write("ca.key", folder.read("ca.next.key")!);
    folder.remove("ca.next.key");
    await renewCertificates(folder, []);
  },

  async finish(folder, skipped) {
    const remaining = pemOf(trustedIn(folder).filter((one) => !includes(retiredIn(folder), one)));
    const rules = verifyingServer({ roots: new CertificatePool([remaining]) });
    const failure = "does not serve with a certificate of the new CA";
    await askMembers(folder, skipped, { authority: readAuthority(folder), failure, rules });
    folder.write("ca.crt", remaining);
    writeMachineFiles(folder);
  },
};

/** Calls each member with a certificate of `authority` that names no user, and refuses unless all answer. */
async function askMembers(
  folder: SetupFolder,
  skipped: readonly string[],
  { authority, failure, rules }: { authority: Authority; failure: string; rules: TlsDialOptions },
): Promise<void> {
  const urls = urlsOf(folder.read("etcd.conf")!, "ETCD_ADVERTISE_CLIENT_URLS");
  const unknown = skipped.find((name) => !urls.has(name));
  if (unknown !== undefined)
    refuse(`--skip takes ${[...urls.keys()].join(", ")}; not "${unknown}"`);
  if (urls.size === 0) refuse("etcd.conf has no client URLs at which the members could be asked");
  const pair = await issue(
    { subject: { organization: "rotate-ca" }, usages: ["clientAuth"], hosts: [] },
    1,
    authority,
  );
  const options = { tls: { ...pair, ...rules }, timeoutMs: answerTimeoutMs };
  const answers = [...urls]
    .filter(([name]) => !skipped.includes(name))
    .map(([name, url]) =>
      fetchPage(url, "/version", options).then(
        () => [],
        (error: unknown) => [`${name} ${failure}: ${errorText(error).trim()}`],
      ),
    );
  const problems = (await Promise.all(answers)).flat();
  if (problems.length > 0)
    refuse(
      ...problems,
      "Run quorate install with its newest file there. For a member that is down, add --skip NAME",
    );
}
