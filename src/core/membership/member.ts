// One member as the cluster knows it, and its JSON record (bucket `members`, conf change contexts).
import { encodeUtf8, goList, goString, type Id64, id64Hex } from "../../base/index.ts";

export interface Member {
  readonly id: Id64;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  /** Empty until the member has started and published its attributes. */
  readonly name: string;
  readonly clientUrls: readonly string[];
}

/** Context of a conf change: a member, or the promotion of a learner. */
export interface ConfChangeContext {
  readonly member: Member;
  readonly isPromote: boolean;
}

/** The record of bucket `members`: Go's JSON of membership.Member, ids as bare uint64. */
export const encodeMember = (member: Member): Uint8Array => encodeUtf8(memberJson(member));

/** Encodes the context of AddNode, AddLearnerNode and UpdateNode as etcdserver does. */
export const encodeConfChangeContext = (context: ConfChangeContext): Uint8Array =>
  encodeUtf8(memberJson(context.member, context.isPromote));

/**
 * Formats a member's record, as it is stored and as `/members` serves it. The JSON is built by
 * hand, because JSON.stringify cannot write a uint64 as a number.
 */
export function memberJson(member: Member, isPromote = false): string {
  const urls = isPromote ? "null" : goList(member.peerUrls);
  let text = `{"id":${member.id},"peerURLs":${urls}`;
  if (member.isLearner) text += `,"isLearner":true`;
  if (member.name !== "") text += `,"name":${goString(member.name)}`;
  if (member.clientUrls.length > 0) text += `,"clientURLs":${goList(member.clientUrls)}`;
  if (isPromote) text += `,"isPromote":true`;
  return `${text}}`;
}

/** Matches an `id` key with its number. It cannot match inside a string, where quotes are escaped. */
const idNumber = /("id"\s*:\s*)(0|[1-9]\d*)(?=\s*[,}])/gi;
/**
 * JSON.parse would round a 64-bit id. `parseWithIds` therefore rewrites each id as a string with
 * this prefix, and `keepId` turns such a string into a bigint.
 */
const idMark = "\0";
const idText = new RegExp(`^${idMark}\\d+$`);

const keepId = (key: string, value: unknown): unknown =>
  typeof value === "string" && key.toLowerCase() === "id" && idText.test(value)
    ? BigInt(value.slice(idMark.length))
    : value;

/** Parses a JSON object, keeping all 64 bits of `id`. Returns undefined for anything else. */
export function parseWithIds(text: string): Record<string, unknown> | undefined {
  const marked = text.replaceAll(idNumber, String.raw`$1"\u0000$2"`);
  try {
    const parsed: unknown = JSON.parse(marked, keepId);
    return typeof parsed === "object" && parsed !== null
      ? (parsed as Record<string, unknown>)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Parses the response of `/members`. Returns undefined if it is not a list of members. */
export function parseMembers(text: string): Member[] | undefined {
  const list: unknown = parseWithIds(text);
  if (!Array.isArray(list)) return undefined;
  const members: Member[] = [];
  for (const item of list) {
    if (typeof item !== "object" || item === null) return undefined;
    const context = contextFrom(item as Record<string, unknown>);
    if (context === undefined) return undefined;
    members.push(context.member);
  }
  return members;
}

/**
 * Parses a member's record or a conf change context, and returns undefined if the text is neither.
 * As in Go, keys are matched case-insensitively.
 */
export function parseConfChangeContext(text: string): ConfChangeContext | undefined {
  const parsed = parseWithIds(text);
  return parsed === undefined ? undefined : contextFrom(parsed);
}

function contextFrom(parsed: Record<string, unknown>): ConfChangeContext | undefined {
  const fields = new Map(Object.entries(parsed).map(([key, value]) => [key.toLowerCase(), value]));
  const id = fields.get("id");
  if (typeof id !== "bigint") return undefined;
  const name = fields.get("name");
  return {
    member: {
      id,
      peerUrls: stringsOf(fields.get("peerurls")),
      isLearner: fields.get("islearner") === true,
      name: typeof name === "string" ? name : "",
      clientUrls: stringsOf(fields.get("clienturls")),
    },
    isPromote: fields.get("ispromote") === true,
  };
}

const stringsOf = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((item) => typeof item === "string") : [];

/** The smallest majority of this many voters. */
export const quorumOf = (voters: number): number => Math.floor(voters / 2) + 1;

/** Lists what raft needs to know of these members, in a fixed order. Names and client URLs are left out. */
export const membersText = (members: readonly Member[]): string =>
  members
    .map(({ id, peerUrls, isLearner }) =>
      [id64Hex(id), isLearner ? "learner" : "voter", ...peerUrls.toSorted()].join(" "),
    )
    .toSorted()
    .join(", ");
