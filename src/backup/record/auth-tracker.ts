// Records users and roles in the journal. A watch does not report changes to them, so they are
// polled. Polling cannot tell the exact revision of a change, so each change is recorded with the
// two revisions between which it happened.
import { readAuth } from "../archive/auth-image.ts";
import type { Context } from "./context.ts";
import { discard, download } from "./download.ts";
import type { Journal } from "./journal.ts";

const idlePollMs = 500;
/** Reading all users blocks the member. The next read is delayed by 1 ms per this many records. */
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

  /**
   * Checks for changed users when the backup runs inside a member. Comparing the version is cheap,
   * so this runs after every write.
   */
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

  /** Polls the cluster if there have been writes since the last poll, or after `idlePollMs`. */
  async pollIfDue(): Promise<void> {
    const { revision, auth } = this.#journal;
    const wasPolledRecently = this.#context.host.clock.nowMs() - this.#polledAtMs < idlePollMs;
    if (!wasPolledRecently || revision > auth.knownUntil) await this.poll();
  }

  /**
   * Polls the cluster's users and roles. Calls run one at a time, because they share a scratch
   * file.
   */
  poll(): Promise<void> {
    const poll = (): Promise<void> => this.#poll();
    return (this.#polling = this.#polling.then(poll, poll));
  }

  async #poll(): Promise<void> {
    const { source, local, host, scratch } = this.#context;
    const journal = this.#journal;
    this.#polledAtMs = host.clock.nowMs();
    if (local !== undefined) return this.checkLocal();
    // If the version is unchanged, the users were current at least up to this revision.
    const before = Math.max(journal.revision, journal.position.revision);
    const noticed = { ...(await source.authStatus()), timeMs: host.clock.wallMs() };
    if (noticed.version === journal.auth.version) return journal.confirmAuth(before);
    if (noticed.version < journal.auth.version) return;
    journal.awaitAuth(noticed.version);
    if (journal.awaitsFirstSnapshot) return;
    // etcd's API exposes password hashes only in a snapshot, so download one. It is not uploaded.
    const path = `${scratch.folder}/auth.db`;
    const downloaded = await download(this.#context, path);
    const image = downloaded.auth;
    journal.addAuth(image, image.version === noticed.version ? noticed : downloaded);
    if (image.version === journal.auth.version) journal.confirmAuth(downloaded.revision);
    await discard(this.#context, path);
  }
}
