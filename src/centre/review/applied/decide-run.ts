// The part of `decide` that compares files with the record of `apply`. One rule must always be true: a run
// overwrites or deletes only what an earlier run of the same file wrote. "The record" in
// docs/reference/review.md gives its four parts:
//
//   1. What the record does not have is somebody else's     ownership.ts
//   2. A file is known by its path                          record.ts
//   3. A file that is empty or has lost its names stops     lost-names.ts
//   4. A secret is owned by its revision                    ownership.ts
import { counted, OperationError } from "../../../base/index.ts";
import { appliedKeyOf } from "../../ranges/index.ts";
import { escapeBytes } from "../../values/index.ts";
import type { RecordWrite } from "../../writes/index.ts";
import type { Finding, ReviewDraft } from "../finding.ts";
import type { Files, Intent } from "../intent.ts";
import type { Snapshot } from "../snapshot.ts";
import { lostNameFindings } from "./lost-names.ts";
import { absent, digestOf, isOfSecret, Names, revisionOf, unknownRevision } from "./names.ts";
import { conflictsOf, isRecordedAs } from "./ownership.ts";
import {
  type AppliedRecord,
  type Entries,
  type Entry,
  isPath,
  isSameFile,
  mayWriteRecord,
  missingGrantText,
  recordOf,
  recordWriteOf,
} from "./record.ts";
import { isExcluded, isSecretName, mayDecide, type Run, runOf, secretIn } from "./run.ts";

export interface RecordWrites {
  /** For the transaction of the changes. Undefined if the record stays as it is. */
  readonly write: RecordWrite | undefined;
  /**
   * The revision of a secret is known only after its write, so a second transaction records it. If that is
   * cut off, the next run finds the secret equal. Undefined if no secret is written.
   */
  readonly writeAfter: ((revision: number) => RecordWrite) | undefined;
}

export interface Recording extends RecordWrites {
  readonly record: AppliedRecord;
  /** The entries that change, which a request carries to its approval. */
  readonly update: Entries;
}

/** Returns the entry of a name that the files give, unless the run says nothing about its value. */
function entryOf(run: Run, name: string, written?: number): Entry | undefined {
  const { key, file } = run.given.get(name)![0]!;
  const keyName = run.names.keyNameOf(key);
  if (run.skipped.has(name) || isExcluded(run, keyName)) return undefined;
  const secret = secretIn(run, run.after, name);
  let version = secret ? revisionOf(secret, written) : digestOf(run.after.settings.get(name));
  if (secret !== undefined && written === undefined && run.written.has(name))
    version = unknownRevision;
  // A base name says less than the path that it matches.
  const recorded = run.record.entries.get(name)?.file;
  const keepsPath = recorded !== undefined && !isPath(file) && isSameFile(file, recorded);
  return { keyName, file: keepsPath ? recorded : file, version };
}

/** Returns the version of a recorded name for which the run has no value. */
function versionOfOther(run: Run, name: string, entry: Entry): string {
  const { keyName, version } = entry;
  const secret = secretIn(run, run.after, name);
  const isSetting = secret === undefined && run.after.settings.has(name);
  // A deleted secret is never forgotten, or a file with its leaked value could store it again.
  if (isSetting || isOfSecret(version)) return version;
  const maySecretExist = secret !== undefined || (!run.knowsSecrets && isSecretName(run, keyName));
  // Another pipeline must still learn that somebody has deleted its setting.
  if (!maySecretExist) return !run.given.has(name) && mayDecide(run, entry) ? absent : version;
  // A name that has become a secret loses its digest.
  const isOwned = secret !== undefined && isRecordedAs(version, secret);
  return isOwned ? revisionOf(secret) : unknownRevision;
}

function updateOf(run: Run): Entries {
  const { entries } = run.record;
  const update = new Map<string, Entry>();
  const decided = new Set<string>();
  for (const name of run.given.keys()) {
    const entry = entryOf(run, name);
    if (entry === undefined) continue;
    decided.add(name);
    const recorded = entries.get(name);
    if (recorded?.version !== entry.version || recorded.file !== entry.file)
      update.set(name, entry);
  }
  for (const [name, entry] of entries) {
    const version = decided.has(name) ? entry.version : versionOfOther(run, name, entry);
    if (version !== entry.version) update.set(name, { ...entry, version });
  }
  return update;
}

function recordingOf(run: Run): Recording {
  const { names, record } = run;
  const update = updateOf(run);
  const stored = run.after.settings;
  const write = update.size === 0 ? undefined : recordWriteOf(names, record, { update, stored });
  const secrets = [...run.written].filter(
    (name) => run.given.has(name) && entryOf(run, name)?.version === unknownRevision,
  );
  function writeAfter(revision: number): RecordWrite {
    const written = new Map(secrets.map((name) => [name, entryOf(run, name, revision)!]));
    const now = write ? recordOf({ bytes: write.value!, modRevision: revision }, names) : record;
    return recordWriteOf(names, now, { update: written, stored });
  }
  return { record, update, write, writeAfter: secrets.length === 0 ? undefined : writeAfter };
}

/** Says what happens to the record, where no change of a setting shows it. */
function recordFindings({ files, record, written }: Run, update: Entries, isWritten: boolean) {
  const findings: Finding[] = [];
  if (record.isDamaged) {
    const text = `the record ${escapeBytes(appliedKeyOf(files.prefix))} is damaged, or is from a later release, so every difference is a conflict`;
    findings.push({ kind: "unrecorded", blocks: false, text });
  }
  if (update.size === 0 || written.size > 0) return findings;
  const text = isWritten
    ? `the record of apply adopts ${counted(update.size, "setting")} as the files have them`
    : "the record of apply is behind the files. A run with --request, or a releaser's, updates it";
  return [...findings, { kind: "adopted", blocks: false, text } satisfies Finding];
}

/**
 * Returns the draft's findings together with its own.
 *
 * @throws OperationError if the user may not read the record.
 */
export function decideRun(
  snapshot: Snapshot,
  intent: Intent,
  files: Files,
  draft: ReviewDraft,
): { readonly findings: readonly Finding[]; readonly recording?: Recording } {
  if (snapshot.applied === "denied") {
    if (files.isCheck) return { findings: draft.findings };
    throw new OperationError(`permission denied: ${missingGrantText("read", files)}`);
  }
  const names = new Names(files);
  const record = recordOf(snapshot.applied, names);
  const run = runOf(snapshot, intent, { files, names, record }, draft);
  const conflicts = conflictsOf(run);
  // Overwriting does not help with a secret that the file does not own, so nothing may advise it.
  const isReplaced = ({ kind, key }: Finding): boolean =>
    kind === "secret-conflict" && conflicts.has(names.ofKey(key!));
  const findings = [
    ...lostNameFindings(run),
    ...conflicts.values(),
    ...draft.findings.filter((each) => !isReplaced(each)),
  ];
  if (files.isCheck) return { findings };
  const recording = recordingOf(run);
  const isWritten = intent.isRequest || mayWriteRecord(snapshot.permissions, files);
  return {
    findings: [...findings, ...recordFindings(run, recording.update, isWritten)],
    recording,
  };
}
