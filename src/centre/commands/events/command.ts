// The flags of quorate events.
import { type CommandSpec, exactly, flags } from "../../../io/command-line/index.ts";

const { bool, string } = flags;

export const eventKinds = [
  "change",
  "definition",
  "request",
  "decision",
  "canary",
  "rollout",
  "gap",
];

export const events: CommandSpec = {
  use: "events [options]",
  short: "Print what happens to applications as lines of JSON, or post it to a webhook",
  long: `Print a line of JSON for each change, request, decision, canary and failed rollout of an application, or post it to a webhook.
By default it begins at the oldest revision. With --follow or a webhook, it begins now.`,
  example: "  quorate events --app shop --follow --state events.json --webhook-file chat.url",
  suggestFor: ["audit", "notify"],
  flags: [
    string("app", "only this application"),
    string("since", "begin at this revision or time, unless the state file has a position"),
    bool("follow", "keep running, and report events as they happen"),
    flags.strings("kind", `only these kinds: ${eventKinds.join(", ")}; a gap is always reported`),
    string("state", "the file that keeps the position, so that the next run continues there"),
    string("console-url", "the console's address, for links to requests"),
    string("webhook", "post each event to this URL instead of printing it"),
    string("webhook-file", "a file with that URL, which keeps it out of the list of processes"),
    string("signing-key-file", "a file with a key (whsec_…) that signs each post"),
    bool("values", "post old and new values too, apart from secrets"),
    bool("json", "has no effect: the output is always JSON"),
  ],
  arguments: exactly(0),
  run: async (call) => (await import("./events.ts")).reportEvents(call),
};
