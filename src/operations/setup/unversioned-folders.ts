// All guesses about the folders and install records of release 0.5.0, which recorded no versions. The ordinary
// rules need none of this once a folder has a history.json and a machine has installed one of its files.
// docs/upgrade.md says how long these guesses are kept.
import { backdatedMs } from "./file-facts.ts";
import type { Draft } from "./folder/draft.ts";
import type { Slot } from "./install/facts.ts";
import type { Context } from "./install/place-files.ts";
import { parseMachineFile } from "./machine-file.ts";
import { membersOf, type Variables, variablesIn } from "./member-list.ts";
import { digestsOf, settingsItem, type SetupVersions, type Version } from "./versions.ts";

/** What `install` knows about how a machine's settings and files relate to the folder. */
export interface Ancestry {
  /** The versions of the folder that the machine has seen. */
  readonly seen: readonly Version[];
  /** Changes that are accepted although the versions do not prove that they descend from the machine's. */
  readonly exemptSettings: readonly string[];
  readonly exemptFiles: readonly Slot[];
}

/** A certificate's time is rounded down to a second, and the machine files are written just after it. */
const commandMsMax = 3000;

/**
 * Guesses the ancestry of a file that has versions, on a machine whose last install recorded none.
 */
export function guessAncestry({ file, plan, slots }: Context): Ancestry {
  const { versions } = file.origin!.history;
  const { writtenMs, settings } = plan.last!;
  // The record has only the date of the installed file, so the folder must have matched the machine at that
  // date or later. The date says nothing about changes that are still left to the operator.
  const hasChangesLeft = Object.keys(plan.left).length > 0;
  const seen = hasChangesLeft ? [] : versions.filter(({ atMs }) => atMs <= writtenMs);
  // The folder only knows its first state and its last, so the installed version may be missing in between.
  const hasGap = versions.some(
    (one) => one.isImported && settingsItem(file.name) in one.digests && one.atMs > writtenMs,
  );
  if (!hasGap) return { seen, exemptSettings: [], exemptFiles: [] };
  // Having the first value proves nothing by itself, because another copy may have reset the machine to it.
  const hasFirstFile = wasWrittenWithCa(writtenMs, slots);
  const installed = variablesIn(settings);
  const first = variablesIn(file.original.settings);
  return {
    seen,
    exemptSettings: Object.keys({ ...plan.changes, ...plan.left }).filter(
      (name) => hasFirstFile && installed[name] === first[name],
    ),
    exemptFiles: slots.filter(
      (slot) =>
        (hasFirstFile && slot.installed === file.original.digests[slot.name]) ||
        continuesRotation(slot, file.retired),
    ),
  };
}

/**
 * Returns true if a machine file was written by the command that created one of the CAs. Every copy
 * of the folder that knows that CA is based on that command's files.
 */
function wasWrittenWithCa(writtenMs: number, slots: readonly Slot[]): boolean {
  const authorities = slots.find(({ kind }) => kind === "authorities")?.given?.certificates ?? [];
  return authorities.some(({ notBeforeMs }) => {
    const elapsedMs = writtenMs - (notBeforeMs + backdatedMs);
    return elapsedMs >= 0 && elapsedMs <= commandMsMax;
  });
}

/** Whether the file only appends CAs to those of the machine, or retires some of them. */
function continuesRotation({ kind, own, given }: Slot, retired: string): boolean {
  if (kind !== "authorities" || own === undefined || given === undefined) return false;
  const remaining = own.certificates.filter(({ pem }) => !retired.includes(pem));
  return remaining.every(({ pem }, at) => given.certificates[at]?.pem === pem);
}

/** The machine files that 0.5.0 has left in the folder show what the folder was when it wrote them. */
export const importedVersions = (folder: Draft): Version[] =>
  [...membersOf(folder.variables).keys()].flatMap((member): Version[] => {
    const file = parseMachineFile(folder.read(`${member}.setup`) ?? "");
    if (file === undefined || file.origin !== undefined) return [];
    const digests = digestsOf(new Map([[member, file.settings]]), (name) => file.files[name]);
    return [{ atMs: file.writtenMs, digests, isImported: true }];
  });

/**
 * Without versions, it is unknown whether the members that were listed last have joined yet. `model` is the
 * ETCD_NAME that the folder's etcd.conf had, which is a member's name if it was copied from a machine.
 */
export function guessMembership(folder: Draft, model: string | undefined): Partial<SetupVersions> {
  const { variables } = folder;
  if (model !== "@name@") {
    const hasAutopilot = variables["ETCD_QUORATE_AUTOPILOT"] === "true";
    return {
      joining: [...membersOf(variables).keys()].filter((name) => hasAutopilot && name !== model),
    };
  }
  const first = variablesIn(folder.read("etcd.conf.orig") ?? "")["ETCD_INITIAL_CLUSTER"];
  return first ? { established: first } : {};
}

/**
 * Release 0.5.0 ignored an install record that was copied into the folder, and may have changed the folder
 * since. `installed` are the settings in that record.
 */
export const mayBeAheadOfRecord = (folder: Draft, installed: Variables): boolean =>
  folder.list(".setup").length > 0 || installed["ETCD_NAME"] !== folder.variables["ETCD_NAME"];
