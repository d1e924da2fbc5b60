// The trusted certificates. As in Go, each is a trust anchor, even an intermediate CA or a leaf.
import { Certificate } from "./certificate.ts";

const pemBlock =
  /(?<!#[ \t]*)-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE)-----[^-]*-----END \1-----/g;

/** Skips the blocks that cannot be parsed, as Go's AppendCertsFromPEM does. */
function certificatesIn(pem: string): Certificate[] {
  // Programs without TLS start sooner without node:crypto.
  const { X509Certificate } = process.getBuiltinModule("node:crypto");
  return [...new Set(pem.match(pemBlock))].flatMap((block) => {
    try {
      return [new Certificate(new X509Certificate(block))];
    } catch {
      return [];
    }
  });
}

export class CertificatePool {
  readonly certificates: readonly Certificate[];

  constructor(pems: readonly string[]) {
    this.certificates = certificatesIn(pems.join("\n"));
  }

  named(subject: string): Certificate[] {
    return this.certificates.filter((each) => each.subject === subject);
  }

  /**
   * Returns when this pool stops trusting a chain, which is the expiry of the longest-lived trusted
   * certificate that the chain leads to. Other CAs in the pool do not count. Returns undefined if
   * it leads to none.
   */
  trustEndMs(sent: readonly Certificate[]): number | undefined {
    const isIssuer = (parent: Certificate, child: Certificate): boolean =>
      parent.subject === child.issuer && child.isSignedBy(parent);
    const chain = sent.slice(0, 1);
    // The loop also visits what it appends.
    for (const child of chain)
      chain.push(...sent.filter((each) => !chain.includes(each) && isIssuer(each, child)));
    const anchors = this.certificates.filter((each) =>
      chain.some((child) => each.x509.raw.equals(child.x509.raw) || isIssuer(each, child)),
    );
    return anchors.length === 0 ? undefined : Math.max(...anchors.map((each) => each.notAfterMs));
  }

  /** Appends this pool's intermediate CAs to a certificate that has no chain, for peers that know only the root. */
  withChain(pem: string): string {
    const chain = certificatesIn(pem);
    if (chain.length !== 1) return pem;
    // The loop also visits what it appends.
    for (const child of chain) {
      const parent = this.named(child.issuer)
        .sort((a, b) => b.notAfterMs - a.notAfterMs)
        .find(
          (each) => each.subject !== each.issuer && !chain.includes(each) && child.isSignedBy(each),
        );
      if (parent !== undefined) chain.push(parent);
    }
    return chain.map(({ x509 }) => x509.toString()).join("");
  }
}
