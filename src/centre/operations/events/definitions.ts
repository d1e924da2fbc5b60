// The definitions as they were at each revision, so that an environment's events outlast its removal.
import type { WatchEvent } from "../../../client/index.ts";
import { applicationsPrefix } from "../../../settings/index.ts";
import {
  type Application,
  applicationOf,
  readDefinitionsAt,
  readersOf,
} from "../../applications/index.ts";
import { eventsBetween, intersect, rangeOf, type RangeSet } from "../../ranges/index.ts";
import type { Centre } from "../centre.ts";
import type { Scope } from "./event.ts";

const applicationKey =
  /^_quorate\/applications\/([^/]+)\/(?:definition|(?:environments\/([^/]+)\/)?schema)$/;

export const isDefinitionKey = (key: string): boolean =>
  applicationKey.test(key) && key.endsWith("/definition");

export async function definitionsAt(
  centre: Centre,
  readable: RangeSet,
  revision: number,
): Promise<readonly Application[]> {
  const { etcd, known, signal } = await centre.knowledge();
  return readDefinitionsAt(etcd, readable, known.applications, { revision, signal });
}

/** Returns the same list if the revision changes no definition. An invalid one leaves the earlier in force. */
export function definitionsAfter(
  before: readonly Application[],
  events: readonly WatchEvent[],
): readonly Application[] {
  let applications = before;
  for (const event of events.filter(({ key }) => isDefinitionKey(key))) {
    const written = event.type === "put" ? [applicationOf(event)] : [];
    const valid = written.filter((each) => "definition" in each);
    if (valid.length < written.length) continue;
    const name = applicationKey.exec(event.key)![1];
    applications = [...applications.filter((each) => each.name !== name), ...valid];
  }
  return applications;
}

/** Whether the application had a valid definition before or in any of these revisions. */
export async function wasDefined(
  centre: Centre,
  readable: RangeSet,
  app: string,
  { oldest, first, now }: Readonly<Record<"oldest" | "first" | "now", number>>,
): Promise<boolean> {
  const ranges = intersect(readable, rangeOf({ prefix: `${applicationsPrefix}${app}/` }));
  const start = Math.max(oldest, first - 1);
  if ((await definitionsAt(centre, ranges, start)).length > 0) return true;
  for await (const event of eventsBetween(centre, ranges, start, now))
    if (definitionsAfter([], [event]).length > 0) return true;
  return false;
}

/** What a setting, a secret, a schema or a definition belongs to. It is empty for any other key. */
export function scopesOf(applications: readonly Application[], key: Uint8Array): Scope[] {
  const [, app, env] = applicationKey.exec(Buffer.from(key).toString()) ?? [];
  if (app !== undefined) return [{ app, env }];
  return readersOf(applications, key).map(({ application, environment }) => ({
    app: application.name,
    env: environment.name,
  }));
}
