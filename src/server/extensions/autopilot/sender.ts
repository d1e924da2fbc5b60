// Reads who sent a peer request from its headers.
import { peerUrls } from "../../../base/index.ts";
import { memberIdOf } from "../../../io/rafthttp/index.ts";
import type { Sender } from "./copies.ts";
import { copyHeader, runHeader } from "./report.ts";

export interface RequestHead {
  /** The header's value, or "" if there is none. */
  readonly header: (name: string) => string;
  /** The IP address that the request came from. */
  readonly source?: string | undefined;
}

/** Returns undefined if the request does not name its sender. */
export function senderOf({ header, source }: RequestHead): Sender | undefined {
  const copyOfId = memberIdOf(header(copyHeader));
  const id = copyOfId ?? memberIdOf(header("X-Server-From"));
  const urls = peerUrls(header("X-PeerURLs").split(","));
  if (id === undefined || urls === undefined) return undefined;
  const runId = memberIdOf(header(runHeader));
  return { id, peerUrls: urls, runId, isCopy: copyOfId !== undefined, source };
}
