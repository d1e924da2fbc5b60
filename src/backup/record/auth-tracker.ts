// Records users and roles in the journal. A watch does not report them, so they are polled. Each change is
// recorded with the revisions between which it happened.
import { readAuth } from "../archive/auth-image.ts";
import type { Context } from "./context.ts";
import { discard, download } from "./download.ts";
import type { Journal } from "./journal.ts";

const idlePollMs = 500;
/** Reading the users blocks the member, so the next read waits a millisecond per this many records. */
const recordsPerPauseMs = 20;

export class AuthTracker {
  readonly #context: Context;
  readonly #journal: Journal;
  #polledAtMs = -Infinity;
  #readAgainAtMs = 0;
  #polling = Promise.resolve();

  constructor(context: Context, journal: Journal) {
    this.#context = context;
    this.#journal = journal;
  }

  /** Checks the users inside a member. That is cheap, so it runs after every write. */
  checkLocal(): void {
    const { local, host } = this.#context;
    if (local === undefined) return;
    const journal = this.#journal;
    const [revision, version] = [local.revision(), local.authVersion()];
    if (version === journal.auth.version) return journal.confirmAuth(revision);
    journal.awaitAuth(version);
    if (host.clock.nowMs() < this.#readAgainAtMs) return;
    const image = readAuth(local.backend());
    this.#readAgainAtMs = host.clock.nowMs() + Math.floor(image.records.length / recordsPerPauseMs);
    journal.addAuth(image, { revision, timeMs: host.clock.wallMs() });
  }

  /** Asks the cluster if there were writes since the last time, and otherwise twice a second. */
  async pollIfDue(): Promise<void> {
    const { revision, auth } = this.#journal;
    const wasPolledRecently = this.#context.host.clock.nowMs() - this.#polledAtMs < idlePollMs;
    if (!wasPolledRecently || revision > auth.knownUntil) await this.poll();
  }

  /** Calls run one at a time, because they share a scratch file. */
  poll(): Promise<void> {
    const poll = (): Promise<void> => this.#poll();
    return (this.#polling = this.#polling.then(poll, poll));
  }

  async #poll(): Promise<void> {
    const { source, local, host, scratch } = this.#context;
    const journal = this.#journal;
    this.#polledAtMs = host.clock.nowMs();
    if (local !== undefined) return this.checkLocal();
    const before = Math.max(journal.revision, journal.position.revision);
    const noticed = { ...(await source.authStatus()), timeMs: host.clock.wallMs() };
    if (noticed.version === journal.auth.version) return journal.confirmAuth(before);
    if (noticed.version < journal.auth.version) return;
    journal.awaitAuth(noticed.version);
    if (journal.awaitsFirstSnapshot) return;
    // etcd's API gives password hashes only as part of a snapshot. This one is not uploaded.
    const path = `${scratch.folder}/auth.db`;
    const downloaded = await download(this.#context, path);
    const image = downloaded.auth;
    journal.addAuth(image, image.version === noticed.version ? noticed : downloaded);
    if (image.version === journal.auth.version) journal.confirmAuth(downloaded.revision);
    await discard(this.#context, path);
  }
}
