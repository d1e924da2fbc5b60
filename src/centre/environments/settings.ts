// Compares what the machines of two environments get, as the application's table does.
import type { Etcd } from "../../client/index.ts";
import { OperationError } from "../../connection/index.ts";
import type { Definition, Environment } from "../../settings/index.ts";
import { escapeText } from "../values/index.ts";
import {
  type Cell,
  type EffectiveSettings,
  type ListedNames,
  ownPrefixOf,
  PrefixReader,
  readEffective,
  type ReadAtOptions,
  type Row,
  rowsOf,
} from "../applications/index.ts";
import { type Comparison, isLeased, type Side } from "./comparison.ts";

export interface Environments {
  readonly definition: Definition;
  readonly source: Environment;
  readonly target: Environment;
  readonly listedIn: ListedNames;
}

/** The settings of a prefix that was not read would look deleted. */
export const unreadError = ({ prefix, why }: EffectiveSettings["unread"][number]): OperationError =>
  new OperationError(
    why === "denied"
      ? `permission denied: you may not read all of ${escapeText(prefix)}`
      : `${escapeText(prefix)} has too many keys to read`,
  );

function sideOf(cell: Cell, other: Environment): Side | undefined {
  if (cell.state !== "set") return undefined;
  const { key, value, type, lease, modRevision, isInherited, prefix } = cell;
  const isShared = other.prefixes.includes(prefix);
  return { keyBytes: key, bytes: value, type, lease, modRevision, isInherited, isShared };
}

/** The target keeps its spelling of the name, and a secret stays a secret. */
function targetKeyOf({ target }: Environments, { cells, keyName }: Row): Uint8Array {
  const [from, to] = cells as [Cell, Cell];
  if (to.state === "set" && !to.isInherited) return to.key;
  const isSecret = from.state === "set" && from.isStoredAsSecret;
  const prefix = (isSecret ? target.secrets : undefined) ?? ownPrefixOf(target);
  return Buffer.from(prefix + (to.state === "set" ? to.keyName : keyName));
}

function comparisonOf(environments: Environments, row: Row): Comparison {
  const source = sideOf(row.cells[0]!, environments.target);
  const target = sideOf(row.cells[1]!, environments.source);
  return {
    name: Buffer.from(row.keyName),
    path: row.path,
    source,
    target,
    sourceKey: source?.keyBytes ?? Buffer.from(ownPrefixOf(environments.source) + row.keyName),
    targetKey: targetKeyOf(environments, row),
    result: isLeased([source, target]) ? "leased" : row.comparison,
  };
}

export const compareSettings = (
  etcd: Etcd,
  environments: Environments,
  options: ReadAtOptions,
): AsyncGenerator<Comparison> => compareSettingsIn(new PrefixReader(etcd, options), environments);

export async function* compareSettingsIn(
  reader: PrefixReader,
  environments: Environments,
): AsyncGenerator<Comparison> {
  const { definition, source, target } = environments;
  const sides = [
    await readEffective(reader, definition, source),
    await readEffective(reader, definition, target),
  ];
  const [unread] = sides.flatMap((side) => side.unread);
  if (unread !== undefined) throw unreadError(unread);
  for (const row of rowsOf(definition, sides, environments.listedIn))
    yield comparisonOf(environments, row);
}
