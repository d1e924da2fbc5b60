// Translates OpenSSL's errors into the texts of Go's crypto/tls, which operators know.

// The alerts of RFC 8446 §6.2 and before, as OpenSSL names them and as Go does.
const alerts: Readonly<Record<string, string>> = {
  UNEXPECTED_MESSAGE: "unexpected message",
  BAD_RECORD_MAC: "bad record MAC",
  HANDSHAKE_FAILURE: "handshake failure",
  BAD_CERTIFICATE: "bad certificate",
  UNSUPPORTED_CERTIFICATE: "unsupported certificate",
  CERTIFICATE_REVOKED: "revoked certificate",
  CERTIFICATE_EXPIRED: "expired certificate",
  CERTIFICATE_UNKNOWN: "unknown certificate",
  ILLEGAL_PARAMETER: "illegal parameter",
  UNKNOWN_CA: "unknown certificate authority",
  ACCESS_DENIED: "access denied",
  DECODE_ERROR: "error decoding message",
  DECRYPT_ERROR: "error decrypting message",
  PROTOCOL_VERSION: "protocol version not supported",
  INSUFFICIENT_SECURITY: "insufficient security level",
  INTERNAL_ERROR: "internal error",
  USER_CANCELLED: "user canceled",
  NO_RENEGOTIATION: "no renegotiation",
  CERTIFICATE_REQUIRED: "certificate required",
  NO_APPLICATION_PROTOCOL: "no application protocol",
};

const reasons: Readonly<Record<string, string>> = {
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: "tls: client didn't provide a certificate",
  ERR_SSL_NO_SHARED_CIPHER: "tls: no cipher suite supported by both client and server",
  ERR_SSL_UNSUPPORTED_PROTOCOL: "tls: client offered only unsupported versions",
  ERR_SSL_NO_APPLICATION_PROTOCOL: "tls: client requested unsupported application protocols",
  ERR_SSL_WRONG_VERSION_NUMBER: "tls: first record does not look like a TLS handshake",
  ERR_SSL_HTTP_REQUEST: "tls: first record does not look like a TLS handshake",
  ERR_SSL_PACKET_LENGTH_TOO_LONG: "tls: first record does not look like a TLS handshake",
  ECONNRESET: "EOF",
};

/** Describes a failed handshake with a client. */
export function handshakeError(error: Error): Error {
  const { code = "" } = error as NodeJS.ErrnoException;
  const text = alertText(code) ?? reasons[code];
  return text === undefined ? error : new Error(text);
}

/** Translates the error of an outgoing connection. Errors unrelated to TLS are returned unchanged. */
export function dialError(error: Error): Error {
  const { code = "" } = error as NodeJS.ErrnoException;
  const text = alertText(code);
  return text === undefined ? error : new Error(text);
}

function alertText(code: string): string | undefined {
  const alert = /^ERR_SSL_(?:SSLV3|TLSV1|TLSV13|SSL\/TLS)_ALERT_(\w+)$/.exec(code)?.[1];
  return alert && `remote error: tls: ${alerts[alert] ?? alert.toLowerCase()}`;
}
