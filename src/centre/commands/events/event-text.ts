// The sentence that a chat shows for an event. It never has a value.
import { escapeForTerminal } from "../../../base/index.ts";
import { describeAuthor, type FeedEvent } from "../../operations/index.ts";
import { keyList } from "../../values/index.ts";

/** Escaping makes a text at most five times as long, and Mattermost splits a post at 16,383 characters. */
const textLengthMax = 2500;
const scopesMax = 5;

const phrases: Readonly<Record<string, string>> = {
  "change written": "Changed",
  "definition created": "The application was created",
  "definition changed": "The definition was changed",
  "definition deleted": "The application was deleted",
  "request opened": "A request waits for approval",
  "request renewed": "A request was renewed, and waits for approval",
  "request withdrawn": "A request was withdrawn",
  "request closed": "A request was decided or withdrawn",
  "decision approved": "A request was approved",
  "decision rejected": "A request was rejected",
  "decision imported": "A decision was imported or written by hand",
  "decision edited": "A decision was overwritten",
  "decision deleted": "Decisions were deleted",
  "canary started": "A canary was started",
  "canary stopped": "A canary was stopped",
  "canary passed": "A canary has passed",
  "canary skipped": "A canary was skipped, because no machine could take it",
  "canary failed": "A canary has failed",
  "canary unconfirmed": "A canary has ended without being confirmed",
  "canary cleared": "A canary's earlier failure no longer counts",
  "canary damaged": "A canary's record cannot be read",
  "rollout failed": "The stored settings have failed",
  "rollout interrupted": "The stored settings are held back, because their trial was interrupted",
  "rollout resumed": "No failed or interrupted attempt holds the settings back any more",
};

const failureAdvice = "New machines still get them, so fix them, or undo the change that caused it";

/** Slack acts on `<!channel>`, and Mattermost on `@channel` and `[text](address)`. */
const chatText = (text: string): string =>
  (text.length > textLengthMax ? `${text.slice(0, textLengthMax).toWellFormed()}…` : text)
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll(/(?<![A-Za-z\d])@|\](?=\()/g, "$&\u200B");

export const scopeNames = ({ scopes }: FeedEvent): string[] => [
  ...new Set(scopes.map(({ app, env }) => (env === undefined ? app : `${app}/${env}`))),
];

function sentencesOf(event: FeedEvent): string[] {
  const { kind, action, revision, lastRevision = 0, keys, author, reasons = [] } = event;
  if (action === "compacted" || action === "permissions")
    return [
      action === "compacted"
        ? `Events may be missing: revisions ${lastRevision + 1} to ${revision - 1} are compacted`
        : `Events may be missing before or after revision ${lastRevision}: the permissions of the user that reads them have changed`,
      ...(event.mayBeRestored === true
        ? [
            "It is unknown whether the cluster was also restored, which may have lost reported changes",
          ]
        : []),
    ];
  if (action === "restored")
    return [
      `The cluster was restored or replaced after revision ${lastRevision}, so reported changes may be lost`,
      `Events continue at revision ${revision}`,
    ];
  const names = keys.length > 0 && kind !== "definition" ? `: ${keyList(keys)}` : "";
  const place = event.machine === undefined ? "" : ` on ${escapeForTerminal(event.machine)}`;
  const writer = author && author.kind !== "unknown" ? `, by ${describeAuthor(author)}` : "";
  return [
    `${phrases[`${kind} ${action}`]}${place}${names} (revision ${revision}${reasons.length > 0 ? "" : writer})`,
    ...(kind === "rollout" && action === "failed" ? [failureAdvice] : []),
    ...reasons.map(({ verb, name, isVerified, remarks, reason }) => {
      const notes = isVerified ? remarks : ["unverified", ...remarks];
      const who = notes.length > 0 ? `${name} (${notes.join(", ")})` : name;
      return `${verb} by ${who}${reason === "" ? "" : `: ${reason}`}`;
    }),
  ];
}

export function eventText(event: FeedEvent): string {
  const names = scopeNames(event);
  const more = names.length > scopesMax ? ` and ${names.length - scopesMax} more` : "";
  const title = escapeForTerminal(names.slice(0, scopesMax).join(", ")) + more;
  return chatText(`${title === "" ? "" : `${title}: `}${sentencesOf(event).join("\n")}`);
}
