// What the client, peer and metrics listeners share.
import type { Log } from "../../../io/host/index.ts";
import type { HandshakeCounts, PeerFailures } from "../../../io/http/index.ts";
import type { Config } from "../../config/index.ts";
import type { StartFiles } from "../../metrics/index.ts";
import type { Security } from "./security.ts";

/** The settings that all listeners share. */
export interface ListenContext {
  readonly config: Config;
  readonly security: Security;
  readonly log: Log;
  readonly handshakes: Readonly<Record<"client" | "peer" | "metrics", HandshakeCounts>>;
  readonly peerFailures: PeerFailures;
  readonly startFiles: StartFiles;
}
