// io/x509: verifies a peer's certificate, with the rules and error texts of Go's crypto/x509.
// Listeners, members, proxies, tools and the client all use it. OpenSSL only checks the signatures.
export { type Certificate, nameOnlyPem, peerCertificates } from "./certificate.ts";
export { connectTls, type TlsDialOptions, verifyingServer } from "./connect.ts";
export { dialError, handshakeError } from "./handshake-error.ts";
export { canonicalIp, type CertificateNames, namesOf, whyNotValidFor } from "./host-names.ts";
export { withKeyLabels } from "./key-labels.ts";
export { CertificatePool } from "./pool.ts";
export { revokedSerials } from "./revocation-list.ts";
export { CertificateError, verifyChain } from "./verify.ts";
