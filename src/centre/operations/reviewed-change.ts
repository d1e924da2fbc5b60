// Gives an intent to the review, together with what the user has said about it.
import { escapeForTerminal } from "../../base/index.ts";
import { type PrefixReader, readersOf } from "../applications/index.ts";
import {
  type ChangeReview,
  type Finding,
  noOverwrites,
  type Overwrites,
  type Proposal,
  reviewChanges,
  type SecretAnswers,
} from "../review/index.ts";
import { isPattern, matchesName } from "../values/index.ts";
import type { Centre } from "./centre.ts";
import type { Knowledge } from "./knowledge.ts";

/** What a user can say about any reviewed change. */
export interface Choices {
  /** The revision of a plan that was shown. */
  readonly at?: number | undefined;
  /**
   * The change is requested instead of written. If the user's roles decided that, a grant after the preview
   * would turn a request into a release.
   */
  readonly isRequest?: boolean | undefined;
  readonly reason?: string | undefined;
  /** Names of settings without their prefix. A trailing * matches a prefix. */
  readonly secret?: readonly string[] | undefined;
  readonly notSecret?: readonly string[] | undefined;
  /** Answers the review's questions about possible secrets, where those names do not. */
  readonly answers?: SecretAnswers | undefined;
  readonly overwrites?: Overwrites | undefined;
  /** Every changed key must be checked by a schema. */
  readonly requiresSchema?: boolean | undefined;
}

const isCovered = (patterns: readonly string[], name: string): boolean =>
  patterns.some((pattern) => matchesName(pattern, name));

/** An exact name counts before a pattern, and only an exact name overrules more than a guess. */
export function answersOf({ secret = [], notSecret = [], answers }: Choices): SecretAnswers {
  const folders = secret.filter((each) => each !== "*");
  return (name, about) => {
    const question = about?.question;
    if (secret.includes(name)) return "secret";
    if (notSecret.includes(name)) return "plain";
    if (isCovered(folders, name)) return "secret";
    if (question !== undefined && isCovered(secret, name)) return "secret";
    if (question?.isGuess === true && isCovered(notSecret, name)) return "plain";
    return answers?.(name, about);
  };
}

function keysOf(proposal: Proposal, targets: readonly Uint8Array[]): readonly Uint8Array[] {
  if (proposal.kind === "files") return proposal.files.keys.map(({ key }) => key);
  if (proposal.kind !== "promotion") return targets;
  return proposal.promotion.comparisons.map(({ targetKey }) => targetKey);
}

/** Looser than a match: the user may have meant this key, even if the name lacks a part. */
function resembles(name: string, key: Uint8Array): boolean {
  const text = Buffer.from(key).toString();
  return isPattern(name) ? text.includes(name.slice(0, -1)) : text.endsWith(name);
}

/** After a typing mistake in its name, a secret would become a setting, which developers can read. */
function unplacedSecretFindings(
  secret: readonly string[],
  keys: readonly Uint8Array[],
  { changes, known }: Pick<ChangeReview, "changes"> & Pick<Knowledge, "known">,
): Finding[] {
  if (secret.length === 0) return [];
  const blocker = (text: string): Finding => ({ kind: "misplaced-secret", blocks: true, text });
  const isRead = (key: Uint8Array): boolean => readersOf(known.applications, key).length > 0;
  if (keys.length > 0 && !keys.some(isRead))
    return [
      blocker(
        "no application that you can see reads these keys, so --secret has no place for them. " +
          "Write the secrets to a prefix that fewer users may read",
      ),
    ];
  const writesValues = changes.some(({ wanted }) => wanted !== undefined);
  const isMistaken = (name: string): boolean => {
    const similar = keys.filter((key) => resembles(name, key));
    if (similar.length === 0) return writesValues;
    const names = similar.flatMap((key) =>
      readersOf(known.applications, key).map(({ prefix }) =>
        Buffer.from(key).toString().slice(prefix.length),
      ),
    );
    return !names.some((each) => matchesName(name, each));
  };
  return secret
    .filter((name) => name !== "*" && isMistaken(name))
    .map((name) =>
      blocker(
        `--secret ${escapeForTerminal(name)} matches no setting. Write the key without its prefix, such as db/password`,
      ),
    );
}

interface Scope {
  /** The keys or prefixes that the operation is about, whether or not they change. */
  readonly targets?: readonly Uint8Array[];
  readonly isOneTransaction?: boolean;
  /** The reader with which the changes were made. */
  readonly reader?: PrefixReader | undefined;
}

export async function reviewChange(
  centre: Centre,
  proposal: Proposal,
  { targets = [], isOneTransaction = false, reader, ...choices }: Choices & Scope = {},
): Promise<ChangeReview> {
  const knowledge = await centre.knowledge();
  const {
    secret = [],
    isRequest = false,
    overwrites = noOverwrites,
    requiresSchema = false,
  } = choices;
  const answers = answersOf(choices);
  const intent = {
    proposal,
    isRequest,
    answers,
    overwrites,
    isOneTransaction,
    targets,
    requiresSchema,
  };
  const review = await reviewChanges(knowledge, intent, reader);
  const { changes } = review;
  const findings = [
    ...unplacedSecretFindings(secret, keysOf(proposal, targets), { changes, ...knowledge }),
    ...review.findings,
  ];
  const isNamed = (key: Uint8Array): boolean =>
    secret.some((name) => !isPattern(name) && resembles(name, key));
  return {
    ...review,
    findings,
    isWriteOnly: (key, value) => review.isWriteOnly(key, value) || isNamed(key),
  };
}
