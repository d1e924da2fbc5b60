// What is compared, and promoted from the source to the target.
import { escapeForTerminal } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { OperationError } from "../../connection/index.ts";
import type { Environment } from "../../settings/index.ts";
import {
  type Application,
  type ListedNames,
  ownPrefixOf,
  type ReadAtOptions,
} from "../applications/index.ts";
import { mayHideKeys, type Permissions } from "../permissions/index.ts";
import type { Comparison } from "./comparison.ts";
import { comparePrefixes, type Prefixes } from "./prefixes.ts";
import { compareSettings, type Environments } from "./settings.ts";

export type Route =
  | ({ readonly kind: "prefixes" } & Prefixes)
  | ({ readonly kind: "environments" } & Environments);

/** @throws OperationError if the application has no such environment. */
export function environmentOf({ name, definition }: Application, asked: string): Environment {
  const { environments } = definition;
  const found = environments.find((each) => each.name === asked);
  if (found !== undefined) return found;
  const names = environments.map((each) => each.name).join(", ");
  throw new OperationError(
    `${name} has no environment "${escapeForTerminal(asked)}". It has ${names}`,
  );
}

export function routeBetween(
  application: Application,
  names: { readonly source: string; readonly target: string },
  listedIn: ListedNames,
): Route {
  const source = environmentOf(application, names.source);
  const target = environmentOf(application, names.target);
  if (source === target) throw new OperationError("name two different environments");
  return { kind: "environments", definition: application.definition, source, target, listedIn };
}

export const prefixesOfRoute = (route: Route): Prefixes =>
  route.kind === "prefixes"
    ? route
    : {
        source: Buffer.from(ownPrefixOf(route.source)),
        target: Buffer.from(ownPrefixOf(route.target)),
      };

/** Returns the prefixes for secrets that the comparison leaves out, because the user may not read them. */
export function unreadSecretsOf(route: Route, permissions: Permissions): string[] {
  if (route.kind === "prefixes") return [];
  return [route.source, route.target]
    .flatMap(({ secrets }) => secrets ?? [])
    .filter((prefix) => mayHideKeys({ prefix }, permissions));
}

export const compare = (
  etcd: Etcd,
  route: Route,
  options: ReadAtOptions,
): AsyncGenerator<Comparison> =>
  route.kind === "prefixes"
    ? comparePrefixes(etcd, route, { revision: options.at, signal: options.signal })
    : compareSettings(etcd, route, options);
