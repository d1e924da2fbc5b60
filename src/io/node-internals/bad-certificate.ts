// Sends an alert about a certificate after a handshake, so a refused client learns the cause. node:tls
// can neither apply our rules during the handshake nor send an alert afterwards. TLS 1.3 allows an
// alert at any time (RFC 8446 §6), so we encrypt one with the secret from the key log. etcd's
// TestEtcdPeerMultiCNAuth waits for this alert. While the internals are off, the connection is only closed.
import { createCipheriv, createHmac } from "node:crypto";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { usesNodeInternals } from "./switch.ts";

const badCertificate = 42;
const tagBytes = 16;
const nonceBytes = 12;

/** The cipher and hash of each TLS 1.3 suite, by node:crypto's names. */
const suites: Readonly<Record<string, readonly [cipher: string, keyBytes: number, hash: string]>> =
  {
    TLS_AES_128_GCM_SHA256: ["aes-128-gcm", 16, "sha256"],
    TLS_AES_256_GCM_SHA384: ["aes-256-gcm", 32, "sha384"],
    TLS_CHACHA20_POLY1305_SHA256: ["chacha20-poly1305", 32, "sha256"],
  };

/** HKDF-Expand-Label with an empty context, for at most one block (RFC 8446 §7.1). */
function expandLabel(hash: string, secret: Uint8Array, label: string, length: number): Uint8Array {
  const full = Buffer.from(`tls13 ${label}`, "latin1");
  const info = [Uint8Array.of(0, length, full.length), full, Uint8Array.of(0, 1)];
  return createHmac(hash, secret).update(Buffer.concat(info)).digest().subarray(0, length);
}

/** Encrypts the alert as a TLS 1.3 record. Returns undefined for other suites. */
export function badCertificateRecord(
  suite: string,
  secret: Uint8Array,
  sequence: number,
  description: number = badCertificate,
): Uint8Array | undefined {
  const [cipher, keyBytes, hash] = suites[suite] ?? [];
  if (cipher === undefined || keyBytes === undefined || hash === undefined) return undefined;
  const key = expandLabel(hash, secret, "key", keyBytes);
  const nonce = Uint8Array.from(expandLabel(hash, secret, "iv", nonceBytes));
  nonce[nonceBytes - 1]! ^= sequence;
  // The level "fatal" and the description (RFC 8446 §6), followed by the inner content type (§5.2).
  const alert = Uint8Array.of(2, description, 21);
  const header = Uint8Array.of(23, 3, 3, 0, alert.length + tagBytes);
  const sealed = createCipheriv(cipher as "aes-128-gcm", key, nonce, { authTagLength: tagBytes });
  sealed.setAAD(header);
  const body = sealed.update(alert);
  return Buffer.concat([header, body, sealed.final(), sealed.getAuthTag()]);
}

/**
 * The number of records that OpenSSL has sent with these keys by the end of the handshake. They are
 * the session tickets.
 */
const recordsSent = (socket: TLSSocket): number => (socket.isSessionReused() ? 1 : 2);

/** How long the client has to close the connection after the alert. */
const lingerMs = 1000;

/**
 * Call this before the handshake. To reject the client, call the returned function right after the
 * handshake. It sends an alert if the protocol allows that, and closes the connection.
 */
export function prepareAlert(socket: TLSSocket, raw: Socket): (description: number) => void {
  let secret: Uint8Array | undefined;
  if (usesNodeInternals()) {
    socket.on("keylog", (line) => {
      const [label, , hex = ""] = line.toString("latin1").trim().split(" ");
      // Only TLS 1.3 has this label.
      if (label === "SERVER_TRAFFIC_SECRET_0") secret = Buffer.from(hex, "hex");
    });
  }
  return (description) => {
    const suite = socket.getCipher().standardName;
    const record = secret && badCertificateRecord(suite, secret, recordsSent(socket), description);
    if (!record) return void socket.destroy();
    const since = setTimeout(() => socket.destroy(), lingerMs);
    socket.once("close", () => clearTimeout(since));
    socket.once("end", () => socket.destroy());
    socket.resume();
    // Send the alert after the session tickets, which node:tls has not written yet.
    setImmediate(() => {
      if (socket.destroyed) return;
      raw.write(record);
      raw.end();
    });
  };
}
