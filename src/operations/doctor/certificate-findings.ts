// Checks the members' certificates, and the expiry of the command's own.
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import type { ClusterAccess } from "../connection/index.ts";
import { nameOf, type SeenMember } from "../members/index.ts";
import { urlOf } from "../metrics/index.ts";
import { type Finding, notApplicable, type Outcome, unchecked } from "./finding.ts";
import type { MemberMetrics } from "./pages.ts";
import { endFindings, type FileFindings, reportsFiles } from "./restart-findings.ts";

export async function checkCertificates(
  members: readonly SeenMember[],
  { pages, reported }: { pages: readonly MemberMetrics[]; reported: FileFindings },
  access: ClusterAccess,
): Promise<Outcome> {
  const { endpoints, tls, commandTimeoutMs } = access;
  const advertised = members.flatMap(({ member, endpoint }) =>
    member.peerUrls.concat(endpoint ?? []),
  );
  const urls = [
    ...new Set([...endpoints, ...advertised].map((endpoint) => urlOf(endpoint, access))),
  ].filter((url) => /^(?:https|unixs):/.test(url));
  const files = [tls?.cert, tls?.cacert].filter(Boolean);
  if (urls.length + files.length + reported.certificates.length === 0)
    return notApplicable("no URL uses TLS");
  // A member that reports its files needs no visit. Its peer port may be closed to this machine.
  const reporting = pages.filter(reportsFiles);
  const covered = members
    .filter(({ member }) => reporting.some(({ name }) => name === nameOf(member)))
    .flatMap(({ member, endpoint }) => member.peerUrls.concat(endpoint ?? []))
    .map((endpoint) => urlOf(endpoint, access));
  const visited = urls.filter((url) => !covered.includes(url));
  const served = await Promise.all(
    visited.map((url) => servedCertificateFindings(url, commandTimeoutMs)),
  );
  const read = visited.filter((_, at) => !served[at]!.some(({ isUnchecked }) => isUnchecked));
  const what = `only the expiry was checked at ${read.join(", ")}`;
  const advice = "search those members' logs for `rejected connection` before you restart one";
  const names = reporting.map(({ name }) => name).toSorted();
  const own = names.length === 0 ? [] : [`files and handshakes of ${names.join(", ")}`];
  const dated = [...read, ...files];
  return {
    detail: [...own, ...(dated.length === 0 ? [] : [`expiry of ${dated.join(", ")}`])].join("; "),
    findings: [
      ...reported.certificates,
      ...served.flat(),
      ...fileCertificateFindings(tls?.cert ?? "", "chain"),
      ...fileCertificateFindings(tls?.cacert ?? "", "authorities"),
      ...(read.length === 0 ? [] : [unchecked(what, advice, "note")]),
    ],
  };
}

async function servedCertificateFindings(url: string, timeoutMs: number): Promise<Finding[]> {
  const isTcp = url.startsWith("https://") && URL.canParse(url);
  const end = isTcp ? await servedEnd(new URL(url), timeoutMs) : undefined;
  if (end !== undefined) return endFindings(`the certificate of ${url}`, end);
  const what = `the certificate of ${url} cannot be read from here`;
  return [unchecked(what, "run the doctor on a member's machine", "note")];
}

/** Findings for a file of --cert or --cacert. A bundle of authorities is good until its last one ends. */
function fileCertificateFindings(path: string, kind: "chain" | "authorities"): Finding[] {
  if (path === "") return [];
  const blocks = readFileSync(path, "utf8").match(
    /(?<!#[ \t]*)-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g,
  );
  if (blocks === null) return [unchecked(`${path} holds no PEM certificate`, "check the file")];
  const ends = blocks.map((block) => Date.parse(new X509Certificate(block).validTo));
  return endFindings(
    `the certificate in ${path}`,
    kind === "chain" ? Math.min(...ends) : Math.max(...ends),
  );
}

/** Nothing is sent, so nothing is verified: an expired certificate must be readable, too. */
function servedEnd({ hostname, port }: URL, timeout: number): Promise<number | undefined> {
  return new Promise((resolve) => {
    const host = hostname.replaceAll(/[[\]]/g, "");
    const socket = connect({ host, port: Number(port || 443), timeout, rejectUnauthorized: false });
    const end = (endMs?: number): void => {
      socket.destroy();
      resolve(endMs);
    };
    socket.on("secureConnect", () => end(Date.parse(socket.getPeerCertificate().valid_to)));
    for (const event of ["error", "timeout", "close"]) socket.on(event, () => end());
  });
}
