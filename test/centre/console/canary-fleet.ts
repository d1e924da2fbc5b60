// Requests and canaries on a fleet, made through the console as its page does.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type { Etcd } from "../../../src/client/index.ts";
import type { CanaryView } from "../../../src/centre/console/server/index.ts";
import { encodeRequest, type Status } from "../../../src/settings/index.ts";
import type { Kind } from "../../e2e/server-process.ts";
import { untilTrue } from "../../support/until.ts";
import { runningStatuses, startFleet } from "./fleet.ts";
import { answers, ask } from "./test-console.ts";

/** Null deletes a key. */
export type Values = Readonly<Record<string, string | null>>;

/** Writes or edits a request, and returns its revision. */
export async function putRequest(etcd: Etcd, id: string, values: Values): Promise<number> {
  const changes = await Promise.all(
    Object.entries(values).map(async ([key, value]) => ({
      key: Buffer.from(key),
      value: value === null ? undefined : Buffer.from(value),
      replaces: (await etcd.get(key))?.modRevision ?? 0,
    })),
  );
  const request = encodeRequest({
    by: "",
    time: new Date().toISOString(),
    reason: "A test",
    changes,
  });
  return (await etcd.put(`_quorate/requests/${id}`, request)).revision;
}

export const liveReports = async (etcd: Etcd): Promise<Status[]> =>
  (await runningStatuses(etcd)).map(({ status }) => status);

/** Such as `["green", "web1 delivered", "1 unchanged"]`. */
export const briefOf = ({ runs, lingering, unchanged }: CanaryView): string[] => [
  ...runs.flatMap(({ whySuspended, verdict: { tone, exceptions, delivered } }) => [
    whySuspended ?? (tone === "good" ? "green" : "not green"),
    ...[...exceptions.rows, ...delivered.rows].map(({ name, state, keys }) =>
      [name, state, ...keys].join(" "),
    ),
  ]),
  ...lingering.rows.map(({ name }) => `${name} lingering`),
  `${unchanged} unchanged`,
];

export async function becomes<Value>(read: () => Value | Promise<Value>, expected: Value) {
  let seen: unknown;
  const isSeen = async (): Promise<boolean> => isDeepStrictEqual((seen = await read()), expected);
  await untilTrue("the expected state", isSeen).catch((error: unknown) =>
    assert.deepEqual(seen, expected, `${String(error)}: ${JSON.stringify(seen)}`),
  );
}

export async function startCanaryFleet(kind: Kind) {
  const fleet = await startFleet(kind);
  const { url, etcd } = fleet;
  const view = async (id: string): Promise<CanaryView> => {
    for await (const answer of answers<CanaryView>(url, "canary", { id })) return answer;
    return assert.fail("no answer");
  };
  const act = (action: string, args: object) =>
    ask<{ revision: number }>(url, "run", { action, args });
  const reviewOf = async (id: string) => {
    const { open } = await ask<{ open: { digest: string } }>(url, "changeRequest", { id });
    return { id, digest: open.digest, showsSecrets: true };
  };
  const pointerOf = async (group: string) => ({
    slot: group,
    choice: { group },
    replaces: (await etcd.get(`_quorate/canaries/${group}`))?.modRevision ?? 0,
  });
  return {
    ...fleet,
    view,
    act,
    reviewOf,
    request: (id: string, values: Values) => putRequest(etcd, id, values),
    start: async (id: string, more: object = {}) =>
      act("startCanary", { ...(await reviewOf(id)), ...(await pointerOf("first")), ...more }),
    stop: async () => act("stopCanary", await pointerOf("first")),
    approve: async (id: string) => (await act("approveRequest", await reviewOf(id))).revision,
    /** Overrides whatever check has failed. */
    async approveAnyway(id: string) {
      const request = { action: "approveRequest", args: await reviewOf(id) };
      const { effects } = await ask<{ effects?: { overrideToken?: string } }>(
        url,
        "preview",
        request,
      );
      return (await act(request.action, { ...request.args, override: effects?.overrideToken }))
        .revision;
    },
    reject: async (id: string) => act("rejectRequest", { ...(await reviewOf(id)), reason: "No" }),
    judges: (id: string, ...expected: string[]) =>
      becomes(async () => briefOf(await view(id)), expected),
  };
}
