// Approving the request of an earlier commit would release what the files no longer have.
import { nameOfUser } from "../../../connection/index.ts";
import { type ChangeRequest, isEnvironmentSchemaKey, markOf } from "../../../settings/index.ts";
import type { Change } from "../../changes/index.ts";
import {
  type Applied,
  findSuperseded,
  missingGrants,
  type Superseded,
  withdrawSuperseded,
} from "../../requests/index.ts";
import {
  type ChangeReview,
  encodeEntries,
  type Files,
  filingOf,
  isExcluded,
  mayDecide,
  noOverwrites,
  type Origin,
  type Overwrites,
  parseEntries,
  type Scope,
  scopeOf,
} from "../../review/index.ts";
import type { Centre } from "../centre.ts";
import { recordVerdictsOf } from "../requests/canary-verdicts.ts";

interface Run {
  readonly files: Files;
  readonly overwrites?: Overwrites | undefined;
  readonly paths: readonly string[];
  readonly review: ChangeReview;
}

/** Returns the names that a request changes or, if it changes no setting, records for its files. */
function originsOf({ review }: Run, { names }: Scope, request: ChangeRequest): Origin[] {
  const carried = request.record && parseEntries(request.record, names);
  const changed = names.group(request.changes.filter(({ key }) => !isEnvironmentSchemaKey(key)));
  if (changed.size === 0) return [...(carried?.values() ?? [])];
  return [...changed].map(([name, [first]]) => ({
    keyName: names.keyNameOf(markOf(first!)?.settingKey ?? first!.key),
    file: (carried?.get(name) ?? review.recording?.record.entries.get(name))?.file,
  }));
}

function supersedes(run: Run, scope: Scope, request: ChangeRequest): boolean {
  const origins = originsOf(run, scope, request);
  // Two repositories may have files with the same path, and exclude each other's names.
  if (origins.length > 0 && origins.every(({ keyName }) => isExcluded(scope, keyName)))
    return false;
  return (
    request.source?.files.some((path) => run.paths.includes(path)) === true ||
    origins.some((each) => mayDecide(scope, each))
  );
}

export async function appliedOf(centre: Centre, run: Run): Promise<Applied> {
  const { files, overwrites = noOverwrites } = run;
  const { application, environment, prefix } = files;
  const { snapshot, changes, recording } = run.review;
  let scope: Scope | undefined;
  return {
    by: nameOfUser((await centre.identify()).user),
    source: { app: application.name, env: environment?.name ?? prefix, files: run.paths },
    prefix: Buffer.from(prefix),
    record: recording?.write && encodeEntries(recording.update),
    supersedes(request) {
      scope ??= scopeOf({ known: snapshot.known, overwrites }, files, changes);
      return supersedes(run, scope, request);
    },
    beforeWithdrawal: (id) => recordVerdictsOf(centre, id),
  };
}

/** Withdraws the user's own superseded requests, unless it is a dry run. Returns those of other users too. */
export async function supersede(
  centre: Centre,
  applied: Applied,
  { changes, isDryRun }: { readonly changes: readonly Change[]; readonly isDryRun: boolean },
): Promise<readonly Superseded[]> {
  const knowledge = await centre.knowledge();
  const { etcd, permissions } = knowledge;
  const target = filingOf(knowledge, changes, "request", applied.prefix);
  if (missingGrants("request", target, permissions) !== undefined) return [];
  return isDryRun
    ? findSuperseded(etcd, { target, changes, applied })
    : withdrawSuperseded(etcd, { target, applied });
}
