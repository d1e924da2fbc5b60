// Sends the alert `bad certificate` when we refuse a server's certificate, as Go's crypto/tls does in
// place of the client's last flight (RFC 8446 §4.4.2.4). We check the certificate after OpenSSL's
// handshake. The last flight is still unsent then, so the alert is the first record
// under the client's handshake keys. etcd's TestEtcdPeerCNAuth waits for it in the refused member's log.
import { Socket, type SocketConstructorOpts } from "node:net";
import type { TLSSocket } from "node:tls";
import { badCertificateRecord } from "./bad-certificate.ts";
import { usesNodeInternals } from "./switch.ts";

/** The private handles of a TLS socket and of its TCP socket. */
interface Handles {
  readonly _handle?: {
    readonly _parent?: object;
  } | null;
}

export class RefusalAlert {
  #socket: TLSSocket | undefined;
  #secret: Uint8Array | undefined;

  /** Call this with the connection before its handshake. */
  watch(socket: TLSSocket): void {
    if (!usesNodeInternals()) return;
    this.#socket = socket;
    socket.on("keylog", (line: Uint8Array) => {
      const [label, , secret = ""] = Buffer.from(line).toString("latin1").trim().split(" ");
      if (label === "CLIENT_HANDSHAKE_TRAFFIC_SECRET") this.#secret = Buffer.from(secret, "hex");
    });
  }

  send(): void {
    const socket = this.#socket;
    const handle = (socket as Handles | undefined)?._handle?._parent;
    const secret = this.#secret;
    if (socket === undefined || handle === undefined || secret === undefined) return;
    if (socket.getProtocol() !== "TLSv1.3") return;
    const record = badCertificateRecord(socket.getCipher().standardName, secret, 0);
    if (record === undefined) return;
    // Write to the TCP socket directly. It is closed with the TLS socket in a moment.
    const options = { handle, manualStart: true, readable: false, writable: true };
    new Socket(options as SocketConstructorOpts).on("error", () => undefined).write(record);
  }
}
