// What a client of etcd 3.5 or 3.6 notices after a swap, because etcd itself has changed since.
import { type FirstPatches, isBefore } from "./patches.ts";

interface ClientChange {
  readonly text: string;
  readonly since: FirstPatches;
  readonly needsAuth?: true;
}

const loginChecks = { "3.5": 28, "3.6": 9 };

const clientChanges: readonly ClientChange[] = [
  {
    text:
      "listing the members or the alarms requires authentication. Patroni 4.1.0 then loses its primary, " +
      "and 4.1.6 does not, so upgrade Patroni first",
    since: loginChecks,
    needsAuth: true,
  },
  { text: "only a user with the root role can compact", since: loginChecks, needsAuth: true },
  {
    text:
      "lease requests require authentication; renewing a lease requires permission to write its keys, " +
      "and listing leases requires permission to read their keys",
    since: loginChecks,
    needsAuth: true,
  },
  {
    text: "permissions are checked in nested transactions, and for prev_kv and leases in any transaction",
    since: { "3.5": 30, "3.6": 11 },
    needsAuth: true,
  },
  {
    text: "reading a member's status requires authentication, and moving the leader requires the root role",
    since: { "3.5": 28 },
    needsAuth: true,
  },
  { text: "the v2 API (/v2/keys, /v2/members) has been removed", since: { "3.5": "none" } },
  {
    text: 'errors from the JSON gateway have no "error" field; the text is in "message"',
    since: { "3.5": "none" },
  },
  {
    text:
      "the JSON gateway refuses base64 that ends in a line break, a body of null, " +
      "and a comparison with two targets, such as version and mod_revision",
    since: { "3.5": "none" },
  },
  {
    text: "a read with keys_only does not return the keys' leases",
    since: { "3.5": "none", "3.6": "none" },
  },
];

/** Returns a sentence for each change that the clients of any of these versions can notice. */
export const clientChangesSince = (
  versions: readonly string[],
  { hasAuth }: { hasAuth: boolean },
): string[] =>
  clientChanges
    .filter(({ needsAuth }) => hasAuth || !needsAuth)
    .filter(({ since }) => versions.some((version) => isBefore(version, since)))
    .map(({ text }) => text);
