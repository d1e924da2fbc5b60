// NAME.setup is everything that one machine needs, as JSON. It has the member's key, but neither the CA's
// nor a user's. installed.json is the machine's record of the last one that it installed.
import { isSetupVersions, isTextRecord, type SetupVersions } from "./versions.ts";

export const machineFileFormat = "quorate machine file 1";
export const recordName = "installed.json";

/** What a machine compares with, to learn what was changed on the workstation. */
export interface Baseline {
  readonly settings: string;
  /** The SHA-256 of each file, by its name. */
  readonly digests: Readonly<Record<string, string>>;
}

/** The folder that wrote a machine file. This is enough to rebuild it. */
interface Origin {
  /** The folder's etcd.conf. */
  readonly pattern: string;
  /** The folder's history.json. */
  readonly history: SetupVersions;
}

export interface MachineFile {
  readonly format: string;
  readonly name: string;
  readonly writtenMs: number;
  /** The text of etcd.conf. */
  readonly settings: string;
  /** The text of each file that the settings name in /etc/etcd, by its name. */
  readonly files: Readonly<Record<string, string>>;
  /** The CAs that the setup has stopped trusting, as PEM. */
  readonly retired: string;
  /** The folder as it was before a command first changed it, for a machine that was set up by hand. */
  readonly original: Baseline;
  readonly origin?: Origin | undefined;
}

/** What a member must reach before an install succeeds. Without a quorum it can only be "running". */
export type Goal = "started" | "running" | "serving";

export interface InstallRecord extends Baseline {
  readonly writtenMs: number;
  readonly origin?: Origin | undefined;
  readonly retired?: string | undefined;
  /** The digests of the CAs that installs have put on this machine. */
  readonly authorities?: readonly string[] | undefined;
  /** Files were changed that the member has not read yet. */
  readonly due?: "start" | "restart" | undefined;
  /** The member was restarted, and no install has seen it come back. */
  readonly awaited?: Goal | undefined;
  /** An install that has begun to write. The machine's files show how far it got. */
  readonly pending?: InstallRecord | undefined;
}

export const jsonText = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

/**
 * Returns undefined for invalid JSON. The parser's message is dropped, because it would quote a
 * file that contains keys.
 */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ""));
  } catch {
    return undefined;
  }
}

const isBaseline = (value: Partial<Baseline> | undefined): boolean =>
  typeof value?.settings === "string" && isTextRecord(value.digests);

const isOptionalOrigin = (value: Partial<Origin> | null | undefined): boolean =>
  value === undefined || (typeof value?.pattern === "string" && isSetupVersions(value.history));

/** Undefined if the text is not a complete machine file. */
export function parseMachineFile(text: string): MachineFile | undefined {
  const file = (parseJson(text) ?? {}) as Partial<MachineFile>;
  const isComplete =
    file.format === machineFileFormat &&
    isTextRecord([file.name, file.settings, file.retired]) &&
    isTextRecord(file.files) &&
    typeof file.writtenMs === "number" &&
    isBaseline(file.original) &&
    isOptionalOrigin(file.origin);
  return isComplete ? (file as MachineFile) : undefined;
}

/** Undefined if the text is not a complete record. */
export function parseRecord(text: string): InstallRecord | undefined {
  const record = (parseJson(text) ?? {}) as InstallRecord;
  const isComplete = [record, record.pending ?? record].every(
    (one) => isBaseline(one) && typeof one.writtenMs === "number" && isOptionalOrigin(one.origin),
  );
  return isComplete ? record : undefined;
}
