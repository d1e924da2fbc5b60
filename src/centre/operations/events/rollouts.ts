// Turns what machines have stored about their attempts into events. Many machines can fail with one change, so
// it keeps the attempts that have ended badly, and reports only the first of each change, and the end of the last.
import { isCompacted, type WatchEvent } from "../../../client/index.ts";
import {
  type Attempt,
  attemptsIn,
  type EnvironmentName,
  parseAttempt,
  reportsPrefix,
  statusesPrefixOf,
} from "../../../settings/index.ts";
import { mayHideKeys } from "../../permissions/index.ts";
import { differs } from "../../rollout/index.ts";
import type { Centre } from "../centre.ts";
import { pairAfter } from "../history/shown-event.ts";
import type { Facts } from "./event.ts";

/** Of the keys in the statuses' folders, only these can be events. */
export const isFailureKey = (key: string): boolean =>
  key.startsWith(reportsPrefix) && /\/~(?:attempt|failed-canary)-[^/]*$/.test(key);

export function environmentOfFolder(key: string): EnvironmentName | undefined {
  const [, app, env] = /^\+([^/]+)\/([^/]+)\//.exec(key.slice(reportsPrefix.length)) ?? [];
  return app === undefined || env === undefined ? undefined : { app, env };
}

function badAttemptIn(bytes: Uint8Array | undefined): Attempt | undefined {
  const attempt = bytes && parseAttempt(bytes);
  const hasEndedBadly = attempt?.failed === true || attempt?.interrupted === true;
  return hasEndedBadly && attempt.canary === undefined ? attempt : undefined;
}

export class RolloutFacts {
  /** By folder and key. A folder is read when its first event comes. */
  readonly #folders = new Map<string, Map<string, Attempt>>();

  /** It must get the events of every revision, in order. */
  async of(centre: Centre, events: readonly WatchEvent[]): Promise<Facts[]> {
    const facts: Facts[] = [];
    for (const event of events) {
      const { key, keyBytes, modRevision: revision } = event;
      const environment = isFailureKey(key) ? environmentOfFolder(key) : undefined;
      if (environment === undefined || !key.startsWith(attemptsIn(statusesPrefixOf(environment))))
        continue;
      const known = await this.#before(centre, statusesPrefixOf(environment), revision);
      const attempt = badAttemptIn(pairAfter(event)?.bytes);
      const base = {
        kind: "rollout",
        key: keyBytes,
        revision,
        keys: [],
        scopes: [environment],
      } as const;
      if (attempt === undefined) {
        if (known.delete(key) && known.size === 0) facts.push({ ...base, action: "resumed" });
        continue;
      }
      const isReported = [...known.values()].some(
        (other) => !differs(other, attempt) && (other.failed || !attempt.failed),
      );
      known.set(key, attempt);
      const action = attempt.failed ? "failed" : "interrupted";
      if (!isReported) facts.push({ ...base, action, machine: attempt.name.slice(0, 128) });
    }
    return facts;
  }

  async #before(centre: Centre, folder: string, revision: number): Promise<Map<string, Attempt>> {
    const kept = this.#folders.get(folder);
    if (kept !== undefined) return kept;
    const { etcd, signal } = centre;
    const range = { prefix: attemptsIn(folder) };
    const known = new Map<string, Attempt>();
    try {
      if (!mayHideKeys(range, (await centre.identify()).permissions))
        for await (const { key, bytes } of etcd.list(range, { revision: revision - 1, signal })) {
          const attempt = badAttemptIn(bytes);
          if (attempt !== undefined) known.set(key, attempt);
        }
    } catch (error) {
      if (!isCompacted(error)) throw error;
    }
    this.#folders.set(folder, known);
    return known;
  }
}
