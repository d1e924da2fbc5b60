// Compares a reviewed run of `apply` with its record: what stops it, and what it adds to the record.
import { counted } from "../../../base/index.ts";
import { contentOf } from "../../applications/index.ts";
import { appliedKeyOf } from "../../ranges/index.ts";
import { type ChangeReview, type FileKey, type Finding, noOverwrites } from "../../review/index.ts";
import { escapeBytes, escapeText } from "../../values/index.ts";
import type { RecordWrite } from "../../writes/index.ts";
import type { Knowledge } from "../knowledge.ts";
import type { Choices } from "../reviewed-change.ts";
import { conflictFindings } from "./conflicts.ts";
import { fileNameOf, type GivenFile } from "./given-files.ts";
import type { Names } from "./names.ts";
import { adoptedBy, conflictsOf, mayBeSecret, type Run, updateOf } from "./ownership.ts";
import { emptyingFindings } from "./pruning.ts";
import { encodeEntries, type Entries, type StoredRecord } from "./record.ts";
import { mayWriteRecord, recordingOf, unrecordedFinding } from "./recording.ts";

interface Asked extends Choices {
  readonly files: readonly GivenFile[];
  readonly keys: readonly FileKey[];
  readonly prunes: boolean;
  readonly isCheck: boolean;
  readonly names: Names;
  /** Undefined if the user's roles do not let them use it. */
  readonly record: StoredRecord | undefined;
}

interface ReviewedRun {
  readonly findings: readonly Finding[];
  /** The changed entries, for a request to carry. */
  readonly update?: Uint8Array | undefined;
  readonly needsRecord?: boolean;
  /** Undefined if there is nothing to record, or the user may not write the record. */
  readonly recording?: RecordWrite | undefined;
}

/** Says what happens to the record, where no change of a setting shows it. */
function recordFindings(run: Run, update: Entries, isWritten: boolean): Finding[] {
  const { names, record } = run;
  const note = (text: string): Finding[] => [{ kind: "adopted", blocks: false, text }];
  if (record.isDamaged) {
    const text = `the record ${escapeBytes(appliedKeyOf(names.place.prefix))} is damaged, or is from a later release, so every difference is a conflict`;
    return [{ kind: "unrecorded", blocks: false, text }];
  }
  if (update.size === 0 || (record.revision > 0 && run.changed.size > 0)) return [];
  if (!isWritten)
    return run.changed.size > 0
      ? []
      : note(
          "the record of apply is behind the files. A run with --request, or a releaser's, updates it",
        );
  if (record.revision > 0)
    return note(
      `the record of apply adopts ${counted(update.size, "setting")} as the files have them`,
    );
  if (run.before.size === 0) return [];
  return note(
    `apply has no record of ${escapeText(names.place.prefix)} yet, so it adopts the stored settings. From then on, it takes back no change that somebody else makes`,
  );
}

/** The approval of an older release's request records only its changes, and what a first run adopts. */
function needsRecord(run: Run, update: Entries): boolean {
  const adopted = new Map(run.record.revision === 0 ? adoptedBy(run) : []);
  // Without its file on record, the next change of a value that looks secret would stop.
  const isCovered = (name: string): boolean =>
    adopted.has(name) && !mayBeSecret({ names: run.names, notSecret: [] }, run.after.get(name)!);
  return [...update.keys()].some((name) => !run.changed.has(name) && !isCovered(name));
}

export async function reviewRun(
  knowledge: Knowledge,
  review: ChangeReview,
  asked: Asked,
): Promise<ReviewedRun> {
  const { files, names, record, prunes } = asked;
  if (files.length === 0) return { findings: [] };
  // The review has refused a prefix that it could not read.
  const content = contentOf(review.snapshot, names.place.prefix);
  const keys = typeof content === "string" ? [] : content;
  const changed = names.group(review.changes);
  const before = names.stored(keys);
  const after = names.storedAfter(before, keys, review.changes);
  const given = names.group(asked.keys);
  const emptying = prunes ? emptyingFindings(files, { given, before, after }) : [];
  if (record === undefined) {
    const consequence = "this run may take back what somebody else has changed";
    const warnings = asked.isCheck ? [] : [unrecordedFinding(names.place, consequence)];
    return { findings: [...emptying, ...warnings] };
  }
  const namesWith = (wanted: Finding["kind"]): Set<string> => {
    const found = review.findings.flatMap(({ kind, key }) =>
      kind === wanted && key ? [{ key }] : [],
    );
    return new Set(names.group(found).keys());
  };
  const run: Run = {
    known: knowledge.known,
    secrets: review.snapshot.secrets,
    names,
    record,
    fileNames: new Set(files.map(fileNameOf)),
    given,
    changed,
    before,
    after,
    uncompared: namesWith("not-compared"),
    prunes,
    overwrites: asked.overwrites ?? noOverwrites,
    notSecret: asked.notSecret ?? [],
  };
  const ofSecrets = namesWith("secret-conflict");
  const conflicts = conflictsOf(run).filter(({ name }) => !ofSecrets.has(name));
  const findings = [...emptying, ...(await conflictFindings(knowledge, names, conflicts))];
  if (asked.isCheck) return { findings };
  const update = updateOf(run);
  const mayWrite = mayWriteRecord(knowledge, names.place);
  findings.push(...recordFindings(run, update, mayWrite || asked.isRequest === true));
  if (update.size === 0) return { findings };
  const recording = recordingOf(names, record, { update, stored: after });
  return {
    findings,
    update: encodeEntries(update),
    needsRecord: needsRecord(run, update),
    recording: mayWrite || asked.isRequest === true ? recording : undefined,
  };
}
