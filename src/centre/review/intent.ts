// What a user wants to change, and what they say about it. No command or dialog appears here.
import type { Environment } from "../../settings/index.ts";
import type { Application } from "../applications/index.ts";
import type { Change, WantedKey } from "../changes/index.ts";
import type { Overwrites } from "./overwrites.ts";
import type { Promotion } from "./promotion.ts";

export interface FilesPlace {
  readonly application: Application;
  /** The environment whose own prefix it is. Undefined for a shared prefix. */
  readonly environment: Environment | undefined;
  readonly prefix: string;
}

export interface FileKey extends WantedKey {
  readonly value: Uint8Array;
  /** The name of the file that gives it. */
  readonly file: string;
}

export interface SourceFile {
  /** `./path` from the working directory. A file outside it has its base name, and standard input has `-`. */
  readonly name: string;
  /** Its own keys, including those that a later file overrides. */
  readonly keys: readonly WantedKey[];
  /** `none` says with `{}` that it has no settings, and `empty` does not. */
  readonly content: "settings" | "none" | "empty" | "whole";
}

export interface Files extends FilesPlace {
  /** All settings of the files, below the prefix. */
  readonly keys: readonly FileKey[];
  readonly sources: readonly SourceFile[];
  readonly prunes: boolean;
  /** Every value is a secret, and the files say nothing about the settings. */
  readonly areSecrets: boolean;
  /** Only the differences are wanted, so nothing is written or recorded. */
  readonly isCheck: boolean;
  /** The user sees the definition of every application that reads the prefix. */
  readonly knowsAllReaders: boolean;
}

/** Set if the values of an edit come from a command line, so that nobody may have seen them. */
export interface Unseen {
  readonly environment: Environment;
  /** The settings whose types the user has named. */
  readonly typedNames: readonly string[];
}

export interface ChangedKey {
  readonly key: Uint8Array;
  /** Undefined for a deletion whose revision is not known. */
  readonly revision: number | undefined;
}

export type Proposal =
  /** Makes a prefix equal to files. `changes` is the environment's new schema, if there is one. */
  | { readonly kind: "files"; readonly files: Files; readonly changes: readonly Change[] }
  | { readonly kind: "promotion"; readonly promotion: Promotion }
  /** The user names each key, and may change single items of a list. */
  | {
      readonly kind: "edit";
      readonly changes: readonly Change[];
      readonly unseen?: Unseen | undefined;
    }
  /** Writes the values of files, which give whole lists. */
  | {
      readonly kind: "import";
      readonly changes: readonly Change[];
      readonly ifAbsent?: boolean | undefined;
      /** The keys of the files that keep their stored values. */
      readonly kept?: readonly Uint8Array[];
    }
  /** Writes exactly these changes, or none. */
  | {
      readonly kind: "final";
      readonly changes: readonly Change[];
      /** Returns the key from which a changed key gets its value. */
      readonly sourceOf?: (key: Uint8Array) => Uint8Array;
      /** The changes are those of a plan for a definition, which has passed `reviewDefinition`. */
      readonly isDefinitionReviewed?: boolean;
    }
  /** The changes of a request. Its author has answered the questions, so none is asked again. */
  | { readonly kind: "requested"; readonly changes: readonly Change[] }
  /** Brings back earlier values, and is never blocked. */
  | {
      readonly kind: "restore";
      readonly changes: readonly Change[];
      /** The keys that it leaves as they are, although they changed in the same transactions. */
      readonly otherKeys?: readonly ChangedKey[];
      /** The user names an environment, and not a key, a prefix or a transaction. So no secret changes. */
      readonly isOfEnvironment?: boolean | undefined;
    };

/** The values are a file's and may replace stored ones, although the user has not named their keys. */
export const isFromFile = (proposal: Proposal): boolean =>
  proposal.kind === "files" || (proposal.kind === "import" && proposal.ifAbsent !== true);

/** Why a value may be a secret. */
export interface Question {
  readonly key: Uint8Array;
  /** Only its name or its form suggests it. Otherwise no answer for all names makes it a setting. */
  readonly isGuess: boolean;
  readonly reason: string;
}

/** Returns what the user says about a key without its prefix. Without a question, only a name counts. */
export type SecretAnswers = (
  keyName: string,
  about?: { readonly key: Uint8Array; readonly question?: Question | undefined },
) => "secret" | "plain" | undefined;

export interface Intent {
  readonly proposal: Proposal;
  /** The changes will be requested instead of written. */
  readonly isRequest: boolean;
  readonly answers: SecretAnswers;
  /** The names that a file may overwrite, or that may get another environment's value. */
  readonly overwrites: Overwrites;
  /** Files are refused before they are checked, if they change far more than one transaction can. */
  readonly isOneTransaction: boolean;
  /** The keys or prefixes that the intent is about, whether or not they change. */
  readonly targets: readonly Uint8Array[];
  /** Every changed key must be checked by a schema. */
  readonly requiresSchema: boolean;
}
