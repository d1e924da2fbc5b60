// quorate events.
import { readFile } from "node:fs/promises";
import { escapeForTerminal } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { interruption, pause } from "../../../terminal/connection/index.ts";
import { withEtcd } from "../../command-support/index.ts";
import { jsonLine, standardOutput } from "../../../terminal/printing/index.ts";
import { type Centre, type FeedEvent, readEvents } from "../../operations/index.ts";
import { centreOf } from "../centre.ts";
import { firstRevision } from "../keys/history.ts";
import { eventKinds } from "./command.ts";
import { eventJson } from "./event-json.ts";
import { readState, writeState } from "./state-file.ts";
import { post, type WebhookOptions } from "./webhook.ts";

/** Without --follow, the command ends after this many attempts to post one event. */
const attemptsMax = 5;
const keyBytesMin = 24;

const usageError = (text: string): ExitError => new ExitError(128, text);

function urlOf(text: string, what: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === "https:" || url?.protocol === "http:") return url;
  throw usageError(`${what} must be a URL that begins with https:// or http://`);
}

/** The message leaves out the path, in case the secret itself was given in its place. */
async function fileOf({ flags }: Call, flag: string): Promise<string | undefined> {
  if (!flags.isChanged(flag)) return undefined;
  const text = await readFile(flags.string(flag), "utf8").catch((error: NodeJS.ErrnoException) => {
    throw new ExitError(1, `cannot read the file of --${flag}: ${error.code}`);
  });
  return text.trim();
}

function signingKeyOf(text: string): Uint8Array {
  const key = Buffer.from(/^(?:whsec_)?([A-Za-z\d+/]+=*)$/.exec(text)?.[1] ?? "", "base64");
  if (key.length >= keyBytesMin) return key;
  throw usageError(`the signing key must be whsec_ and at least ${keyBytesMin} bytes in base64`);
}

async function webhookOf(
  call: Call,
  signal: AbortSignal | undefined,
): Promise<WebhookOptions | undefined> {
  const { flags } = call;
  if (flags.isChanged("webhook") && flags.isChanged("webhook-file"))
    throw usageError("give either --webhook or --webhook-file");
  const url = flags.isChanged("webhook")
    ? flags.string("webhook")
    : await fileOf(call, "webhook-file");
  const key = await fileOf(call, "signing-key-file");
  if (url === undefined) {
    if (key !== undefined) throw usageError("--signing-key-file needs a webhook");
    return undefined;
  }
  if (flags.bool("follow") && flags.string("state") === "")
    throw usageError("--follow with a webhook needs --state, or a restart would skip events");
  if (flags.string("state") === "" && !flags.isChanged("since"))
    throw usageError("a webhook needs --state or --since, or there would be nothing to post");
  return {
    url: urlOf(url, "the webhook"),
    signingKey: key === undefined ? undefined : signingKeyOf(key),
    attemptsMax: flags.bool("follow") ? Infinity : attemptsMax,
    signal,
    log: (text) => call.err(`${text}\n`),
  };
}

function kindsOf({ flags }: Call): ReadonlySet<string> {
  const kinds = flags.strings("kind");
  const unknown = kinds.find((kind) => !eventKinds.includes(kind));
  if (unknown !== undefined)
    throw usageError(
      `--kind must be among ${eventKinds.join(", ")}; got "${escapeForTerminal(unknown)}"`,
    );
  return new Set(kinds.length === 0 ? eventKinds : [...kinds, "gap"]);
}

/** The result returns false for an event that the receiver has refused. */
function senderOf(
  call: Call,
  webhook: WebhookOptions | undefined,
): (event: FeedEvent) => Promise<boolean> {
  const { flags } = call;
  const address = flags.string("console-url");
  const consoleUrl = address === "" ? undefined : urlOf(address, "--console-url");
  const summary = webhook && { hasValues: flags.bool("values") };
  return async (event) => {
    const json = eventJson(event, { consoleUrl, summary });
    if (webhook === undefined) {
      call.out(jsonLine(json));
      // The position must not pass a line that is still in this process.
      await standardOutput.written();
      return true;
    }
    const status = await post(webhook, json);
    if (status === undefined) return true;
    call.err(
      `the receiver refused this event with HTTP ${status}, so it is skipped: ${jsonLine(json)}`,
    );
    return false;
  };
}

export async function reportEvents(call: Call): Promise<number | void> {
  const { flags } = call;
  const follows = flags.bool("follow");
  const signal = follows ? interruption() : undefined;
  const app = flags.isChanged("app") ? flags.string("app") : undefined;
  const path = flags.string("state");
  const kinds = kindsOf(call);
  const webhook = await webhookOf(call, signal);
  const send = senderOf(call, webhook);
  const onWarning = (text: string): void => call.err(`warning: ${text}\n`);

  async function report(centre: Centre): Promise<number> {
    const stored = path === "" ? undefined : await readState(path, app);
    const byDefault = follows || webhook !== undefined ? "now" : "oldest";
    const start =
      stored ?? (flags.isChanged("since") ? await firstRevision(call, centre.etcd) : byDefault);
    let status = 0;
    let isFirst = true;
    for await (const { events, position } of readEvents(centre, {
      app,
      start,
      follows,
      onWarning,
      pause,
    })) {
      for (const event of events) if (kinds.has(event.kind) && !(await send(event))) status = 1;
      if (path !== "") await writeState(path, app, position);
      if (isFirst && follows) call.err(`following events after revision ${position.revision}\n`);
      isFirst = false;
    }
    return status;
  }

  return withEtcd(call, (etcd, access) =>
    report(centreOf(call, etcd, access, signal)).catch((error: unknown) => {
      if (signal?.aborted !== true) throw error;
    }),
  );
}
