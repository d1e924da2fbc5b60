// When certificates end: those that members show, and those that the command was given.
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import type { Finding } from "./finding.ts";

const dayMs = 86_400_000;

/** Findings for the certificate that an https URL shows. */
export async function servedCertificateFindings(
  url: string,
  patienceMs: number,
): Promise<Finding[]> {
  if (!url.startsWith("https://") || !URL.canParse(url)) return [];
  const end = await servedEnd(new URL(url), patienceMs);
  if (end !== undefined) return endFindings(`the certificate of ${url}`, end);
  const what = `the certificate of ${url} cannot be read from here`;
  return [{ severity: "note", what, advice: "run the doctor on a member's machine" }];
}

/** Findings for a file of --cert or --cacert. A bundle of authorities is good until its last one ends. */
export function fileCertificateFindings(path: string, kind: "chain" | "authorities"): Finding[] {
  if (path === "") return [];
  const blocks = readFileSync(path, "utf8").match(
    /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g,
  );
  if (blocks === null) return [];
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

function endFindings(subject: string, endMs: number): Finding[] {
  const days = Math.floor((endMs - Date.now()) / dayMs);
  if (days >= 30) return [];
  const what = days < 0 ? `${subject} has expired` : `${subject} ends in ${days} days`;
  const advice = "renew the file: members read their own at each handshake";
  return [{ severity: days < 7 ? "critical" : "warning", what, advice }];
}
