// io/http: listens on a port, with TLS if configured. A connection's first bytes decide between HTTP/2 and
// Node's HTTP/1 server. Silent and half-open connections are closed, and their number is limited. This
// module does no routing.
export type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
export { compressed, gunzip, wantsGzip } from "./gzip.ts";
export { Mux, type MuxOptions } from "./mux.ts";
export { PeerClient, type PeerClientOptions } from "./peer-client.ts";
export type {
  HeaderFields,
  PeerAnswerHead,
  PeerBodyEvents,
  PeerCall,
  PeerCallEvents,
  PeerCallRequest,
  PeerDialer,
  PeerRequest,
  PeerResponse,
} from "./peer-exchange.ts";
export { PlainAnswer } from "./plain-answer.ts";
export type { PlainListener, PlainRequest } from "./plain-connection.ts";
export { type ListenAddress, remoteAddressOf } from "./remote-address.ts";
export { withNormalizedRequests } from "./normalize-request.ts";
export type { Duplex as UpgradeStream } from "node:stream";
export { refuseUpgrade, WebSocketConnection, type WebSocketOptions } from "./websocket.ts";
export { peerListener } from "./peer-server.ts";
export { type CertificateTemplate, writeCertificate } from "./tls/certificate.ts";
export { clientCommonName } from "./tls/common-name.ts";
export { type ClientTls, clientTls, defaultTls, requireEmptyCommonName } from "./tls/client-tls.ts";
export { checkCipherSuites } from "./tls/cipher-suites.ts";
export {
  refusalsByPeers,
  tlsFileEnds,
  type TlsFileProblem,
  trustedFingerprints,
  unusableTlsFiles,
} from "./tls/file-check.ts";
export { PeerFailures } from "./tls/peer-failures.ts";
export { selfSignedTls } from "./tls/self-signed.ts";
export { ServerTls } from "./tls/server-tls.ts";
export type { HandshakeCounts, Rejection } from "./tls/tls-acceptor.ts";
export {
  checkTlsVersions,
  isEmptyTls,
  noTls,
  type TlsInfo,
  tlsInfoText,
  type TlsVersion,
} from "./tls/tls-info.ts";
export { defaultRoots, systemPool } from "./tls/system-pool.ts";
export { sendProgressOf } from "../node-internals/index.ts";
