// Sends the alert `bad certificate` when we refuse a server's certificate, as Go's crypto/tls does in
// place of the client's last flight (RFC 8446 §4.4.2.4). node:tls checks the certificate after OpenSSL's
// handshake, and closes silently. The last flight is still unsent then, so the alert is the first record
// under the client's handshake keys. etcd's TestEtcdPeerCNAuth waits for it in the refused member's log.
import { Socket, type SocketConstructorOpts } from "node:net";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import { badCertificateRecord } from "./bad-certificate.ts";
import { usesNodeInternals } from "./switch.ts";

/** The private handles of a TLS socket and of its TCP socket. */
interface Handles {
  readonly _handle?: {
    readonly _parent?: object;
    verifyError?(): Error | null | undefined;
  } | null;
}

type Checked = Pick<ConnectionOptions, "checkServerIdentity" | "rejectUnauthorized">;

export class RefusalAlert {
  #socket: TLSSocket | undefined;
  #secret: Uint8Array | undefined;

  /** Wraps connection options so that a refusal sends the alert. */
  optionsFor<Options extends Checked>(options: Options): Options {
    const { checkServerIdentity: check, rejectUnauthorized } = options;
    if (check === undefined || rejectUnauthorized === false) return options;
    return {
      ...options,
      checkServerIdentity: (host, certificate) => {
        const error = check(host, certificate);
        if (error !== undefined) this.#send();
        return error;
      },
    };
  }

  /** Call this with the connection before its handshake. */
  watch(socket: TLSSocket, options: Checked): void {
    if (options.rejectUnauthorized === false || !usesNodeInternals()) return;
    this.#socket = socket;
    socket.on("keylog", (line: Uint8Array) => {
      const [label, , secret = ""] = Buffer.from(line).toString("latin1").trim().split(" ");
      if (label === "CLIENT_HANDSHAKE_TRAFFIC_SECRET") this.#secret = Buffer.from(secret, "hex");
    });
    // OpenSSL's own verdict is known before node:tls acts on it.
    socket.prependListener("secure", () => {
      if ((socket as Handles)._handle?.verifyError?.()) this.#send();
    });
  }

  #send(): void {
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
