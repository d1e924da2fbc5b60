// Chooses which HTTP/1 upgrade requests are accepted. Many clients offer an upgrade to HTTP/2, and accept
// a plain response.
import type { IncomingMessage as Message, ServerOptions } from "node:http";
import { IncomingMessage } from "./node-http.ts";

type Choose = (request: Message) => boolean;

/** Node calls `shouldUpgradeCallback` from 24.9 on. */
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
const asks = major > 24 || (major === 24 && minor >= 9);

/** For a server that has a listener for upgrades; requests not chosen are served as plain ones. */
export function upgradeChoice(choose: Choose): ServerOptions {
  const options = asks ? { shouldUpgradeCallback: choose } : { IncomingMessage: choosing(choose) };
  return options as ServerOptions;
}

/** Older Nodes upgrade every request whose `upgrade` property is set once its head is parsed. */
export function choosing(choose: Choose): typeof Message {
  return class extends IncomingMessage {
    declare isAsked: boolean | null;

    get upgrade(): boolean {
      return this.isAsked === true && (this.method === "CONNECT" || choose(this));
    }

    set upgrade(isAsked: boolean | null) {
      this.isAsked = isAsked;
    }
  };
}
