// What a comparison or a promotion goes from and to.
import { explainDenied } from "../../../connection/index.ts";
import { declaredApplicationOf, type ReadAtOptions } from "../../applications/index.ts";
import {
  prefixesOfRoute,
  type Route,
  routeBetween,
  unreadSecretsOf,
} from "../../environments/index.ts";
import { escapeBytes } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import type { Knowledge } from "../knowledge.ts";

export type NamedRoute =
  | { readonly kind: "prefixes"; readonly source: Uint8Array; readonly target: Uint8Array }
  | {
      readonly kind: "environments";
      readonly application: string;
      readonly source: string;
      readonly target: string;
    };

export interface FoundRoute {
  readonly route: Route;
  readonly options: ReadAtOptions;
  /** The prefixes for secrets that the user may not read. */
  readonly unreadSecrets: readonly string[];
}

function routeIn(
  { known, secrets }: Knowledge,
  named: Extract<NamedRoute, { kind: "environments" }>,
): Route {
  const application = declaredApplicationOf(known, named.application);
  return routeBetween(application, named, secrets.listedIn(application));
}

/** The user must be able to read both sides completely, because a hidden key would look deleted. */
export async function readRoute(
  centre: Centre,
  named: NamedRoute,
  given: Partial<Pick<ReadAtOptions, "limit">> & { readonly at?: number | undefined },
): Promise<FoundRoute> {
  const knowledge = await centre.knowledge();
  const { etcd, permissions, signal } = knowledge;
  const route = named.kind === "prefixes" ? named : routeIn(knowledge, named);
  const { source } = prefixesOfRoute(route);
  const at =
    given.at ??
    (
      await etcd
        .list({ prefix: source }, { keysOnly: true, limit: 1, signal })
        .first()
        .catch(explainDenied(`read all of ${escapeBytes(source)}`))
    ).revision;
  const options = { ...given, at, permissions, signal };
  return { route, options, unreadSecrets: unreadSecretsOf(route, permissions) };
}
