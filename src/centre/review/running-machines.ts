// Renders a change as the running machines would. Their formats and options may differ from the definition's.
import { groupBy } from "../../base/index.ts";
import { isPermissionDenied, type Pair } from "../../client/index.ts";
import {
  hasVariables,
  type Layer,
  type Process,
  processesOf,
  type Reading,
  readsPatch,
  reportsPrefix,
  settingKeysOf,
  statusesPrefixOf,
} from "../../settings/index.ts";
import {
  contentAfter,
  type EnvironmentEffect,
  type KeyChange,
  layerPrefixesOf,
  type Place,
  type PrefixContent,
  type PrefixReader,
} from "../applications/index.ts";
import { namesOf } from "../delivery/index.ts";
import { grantedParts, mayHideKeys } from "../permissions/index.ts";
import { listRanges, rangeOf, unionOf } from "../ranges/index.ts";
import { refusalByMachine } from "../render/index.ts";
import { escapeText } from "../values/index.ts";
import type { ReviewContext } from "./context.ts";
import type { Finding } from "./finding.ts";

/** Each process has two keys. */
const statusKeysMax = 50_000;
const statusBytesMax = 64 * 1024 * 1024;
/** Each different set of options costs a rendering. */
const readingsMax = 50;

/** The statuses of machines with plain prefixes. They sort after the environments' folders, which begin with "+". */
const plainRange = {
  ...rangeOf({ prefix: reportsPrefix }),
  from: Buffer.from(`${reportsPrefix},`),
};

const folderOf = ({ application, environment }: Place): string =>
  statusesPrefixOf({ app: application.name, env: environment.name });

const unchecked = (cause: string): Finding => ({
  kind: "unchecked",
  blocks: false,
  text: `the change was not checked for every running machine, because ${cause}`,
});

async function readStatuses(
  { etcd, permissions, signal }: ReviewContext,
  folders: readonly string[],
): Promise<{ pairs: Pair[]; doubt?: string | undefined }> {
  const wanted = [...folders.map((prefix) => rangeOf({ prefix })), plainRange];
  const ranges = unionOf(wanted.flatMap((range) => grantedParts(range, permissions)));
  const denied = `you may not read all of ${reportsPrefix}`;
  const pairs: Pair[] = [];
  let bytes = 0;
  try {
    for await (const pair of listRanges(etcd, ranges, { signal })) {
      bytes += pair.bytes.length;
      if (pairs.push(pair) > statusKeysMax || bytes > statusBytesMax)
        return { pairs, doubt: "there are too many" };
    }
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return { pairs, doubt: denied };
  }
  return { pairs, doubt: mayHideKeys({ prefix: reportsPrefix }, permissions) ? denied : undefined };
}

const optionsOf = ({ status }: Process): string =>
  JSON.stringify([
    status.prefixes,
    status.format,
    status.separator,
    status.keepsCase,
    status.allowHashes === null || status.allowHashes,
    status.envPrefix,
    status.refusesExpansion,
    status.runtimeHashes,
    status.isEnvironment,
  ]);

/** The review has already rendered in this way. */
function isAsDefined(reading: Reading, { application, environment }: Place): boolean {
  const { format, separator, keepCase } = application.definition;
  return (
    !hasVariables(reading.format) &&
    JSON.stringify([reading.prefixes, reading.format, reading.separator, reading.keepsCase]) ===
      JSON.stringify([layerPrefixesOf(environment), format, separator, keepCase])
  );
}

/** An unread prefix may override the key that an earlier one would be refused for. Secrets override nothing. */
function layersOf(contents: readonly PrefixContent[], secretsAt: number): Layer[] {
  const lastUnread = contents.findLastIndex(
    (content, at) => typeof content === "string" && at !== secretsAt,
  );
  return contents
    .slice(lastUnread + 1)
    .map((content) => (typeof content === "string" ? [] : settingKeysOf(content)));
}

interface Rendering {
  /** It is safe to print. */
  readonly names: string;
  readonly reading: Reading;
  readonly before: readonly Layer[];
  readonly after: readonly Layer[];
  readonly isFullyRead: boolean;
}

function findingsOf({ names, reading, before, after, isFullyRead }: Rendering) {
  const result = refusalByMachine(reading, after);
  if (result.kind === "accepted") return [];
  if (result.kind === "unknown")
    return [unchecked(`this release does not know the format of ${names}`)];
  const earlier = refusalByMachine(reading, before);
  const isNew = earlier.kind !== "refused";
  // Such a refusal may come only from the keys that are missing here.
  if (!isNew && !isFullyRead) return [];
  // A running machine has accepted the settings so far, so it permits what is in doubt.
  if (result.kind === "doubtful" && earlier.kind === "doubtful" && earlier.reason === result.reason)
    return [];
  const isCertain = result.kind === "refused";
  const verb = `${isCertain ? "would" : "may"} ${isNew ? "" : "still "}refuse all settings`;
  const doubt = isCertain ? "" : ", depending on an option that is not reported";
  const finding: Finding = {
    kind: isNew ? "undeliverable" : "still-undeliverable",
    blocks: isNew && isCertain,
    text: `${names}, with the format ${escapeText(reading.format)}, ${verb}${doubt}: ${result.reason}`,
    // Machines come and go while a dialog is open.
    identity: `${reading.format} ${verb} ${result.reason}`,
  };
  return [finding];
}

/** A machine with plain prefixes counts for the first changed environment with which it shares one. */
function placeOf<Reached extends Place>(
  { folder, environment, status }: Process,
  places: readonly Reached[],
): Reached | undefined {
  if (environment !== undefined) return places.find((each) => folderOf(each) === folder);
  return places.find((each) =>
    layerPrefixesOf(each.environment).some((prefix) => status.prefixes.includes(prefix)),
  );
}

/** The running machines of some environments. */
export interface Machines {
  /** Those that render alike are one group. */
  readonly groups: readonly {
    readonly processes: readonly Process[];
    readonly contents: readonly PrefixContent[];
  }[];
  /** What the machines read whose statuses cannot be parsed. */
  readonly unknown: ReturnType<typeof processesOf>["unknown"];
  /** Why there may be more. */
  readonly doubts: readonly string[];
}

export async function readMachines(
  context: ReviewContext,
  places: readonly Place[],
  reader: PrefixReader,
): Promise<Machines> {
  if (places.length === 0) return { groups: [], unknown: [], doubts: [] };
  const { pairs, doubt } = await readStatuses(context, places.map(folderOf));
  const { processes, unknown } = processesOf(pairs);
  const doubts = doubt === undefined ? [] : [doubt];
  // The format raw reads single keys, and accepts any bytes.
  const running = processes.filter(
    (each) =>
      each.life === "running" && each.status.keyHashes.length === 0 && placeOf(each, places),
  );
  const alike = [...groupBy(running, optionsOf).values()];
  if (alike.length > readingsMax) doubts.push("they have too many different options");
  const groups: Machines["groups"][number][] = [];
  for (const group of alike.slice(0, readingsMax))
    groups.push({ processes: group, contents: await reader.read(group[0]!.status.prefixes) });
  return { groups, unknown, doubts };
}

export function runningMachineFindings(
  { groups, unknown, doubts }: Machines,
  { changes, effects }: { changes: readonly KeyChange[]; effects: readonly EnvironmentEffect[] },
): Finding[] {
  if (effects.length === 0) return [];
  const findings = doubts.map(unchecked);
  if (unknown.some(({ sources }) => sources !== undefined && readsPatch(sources, changes)))
    findings.push(unchecked("a status cannot be read"));
  for (const { processes, contents } of groups) {
    const reached = processes.filter((each) => placeOf(each, effects));
    if (reached[0] === undefined) continue;
    const { status: reading } = reached[0];
    const effect = placeOf(reached[0], effects)!;
    const isBlocked = effect.refusal !== undefined && effect.refusalBefore === undefined;
    if (isBlocked || isAsDefined(reading, effect) || !readsPatch(reading, changes)) continue;
    const changed = contents.map((content, at) =>
      contentAfter(content, Buffer.from(reading.prefixes[at]!), changes),
    );
    const secretsAt = reading.prefixes.indexOf(effect.environment.secrets ?? "");
    findings.push(
      ...findingsOf({
        names: namesOf(reached.map(({ status }) => status.name)),
        reading,
        before: layersOf(contents, secretsAt),
        after: layersOf(changed, secretsAt),
        isFullyRead: contents.every((content) => typeof content !== "string"),
      }),
    );
  }
  return findings;
}
