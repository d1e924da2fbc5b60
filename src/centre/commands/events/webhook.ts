// Posts events to a receiver, signed as standardwebhooks.com specifies. The URL is a secret, so no message has it.
import { createHmac } from "node:crypto";
import { createSecureContext, type SecureContext } from "node:tls";
import { formatDuration, OperationError } from "../../../base/index.ts";
import { defaultRoots } from "../../../io/http/index.ts";
import { type HttpAnswer, sendOutside } from "../../../io/http-request/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { type EventJson, refusalJson } from "./event-json.ts";

const timeoutMs = 30_000;
const answerBytesMax = 1024 * 1024;
const backoff = { minMs: 250, maxMs: 30_000 };
const retryAfterMsMax = 3_600_000;
/** These may mean that the event itself is the problem, so that it would be refused for ever. */
const refusals: ReadonlySet<number> = new Set([400, 413, 422]);

export interface WebhookOptions {
  readonly url: URL;
  readonly signingKey: Uint8Array | undefined;
  readonly attemptsMax: number;
  readonly signal: AbortSignal | undefined;
  readonly log: (text: string) => void;
}

let secureContext: SecureContext | undefined;

function send({ url, signingKey, signal }: WebhookOptions, event: EventJson): Promise<HttpAnswer> {
  const body = JSON.stringify(event);
  const timestamp = String(Math.floor(Date.now() / 1000));
  const signature =
    signingKey &&
    createHmac("sha256", signingKey).update(`${event.id}.${timestamp}.${body}`).digest("base64");
  return sendOutside(url.href, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      "user-agent": "quorate",
      "webhook-id": event.id,
      "webhook-timestamp": timestamp,
      ...(signature && { "webhook-signature": `v1,${signature}` }),
    },
    body: [Buffer.from(body)],
    timeoutMs,
    signal: AbortSignal.any([AbortSignal.timeout(timeoutMs), ...(signal ? [signal] : [])]),
    answerBytesMax,
    tls: () => ({ secureContext: (secureContext ??= createSecureContext({ ca: defaultRoots() })) }),
  });
}

/** The header has seconds or a date. */
function retryAfterMs({ headers }: HttpAnswer): number {
  const text = headers["retry-after"] ?? "";
  const ms = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return Math.min(ms || 0, retryAfterMsMax);
}

/** The message of a system's error has the host's name, and the message of an error without a code is our own. */
function causeOf({ code, message }: NodeJS.ErrnoException): string {
  return code === "ABORT_ERR" ? `no response in ${formatDuration(timeoutMs)}` : (code ?? message);
}

/** A response, or why there was none. */
type Outcome = HttpAnswer | string;

const outcomeOf = (options: WebhookOptions, event: EventJson): Promise<Outcome> =>
  send(options, event).catch((error: unknown) => causeOf(error as Error));

const statusOf = (outcome: Outcome): number => (typeof outcome === "string" ? 0 : outcome.status);
const isAccepted = (outcome: Outcome): boolean => Math.floor(statusOf(outcome) / 100) === 2;
const textOf = (outcome: Outcome): string =>
  typeof outcome === "string" ? outcome : `HTTP ${outcome.status}`;

/**
 * Tries until the receiver accepts the event, or refuses it and accepts a gap in its place. Then it
 * returns the refusal's status. A receiver that does not take the gap either is itself at fault.
 */
export async function post(options: WebhookOptions, event: EventJson): Promise<number | undefined> {
  const { attemptsMax, signal, log } = options;
  for (let attempt = 1; ; attempt++) {
    let outcome = await outcomeOf(options, event);
    if (isAccepted(outcome)) return undefined;
    let failure = `cannot post event ${event.id}: ${textOf(outcome)}`;
    const status = statusOf(outcome);
    if (refusals.has(status)) {
      outcome = await outcomeOf(options, refusalJson(event, status));
      if (isAccepted(outcome)) return status;
      failure += `, nor a gap in its place: ${textOf(outcome)}`;
    }
    signal?.throwIfAborted();
    if (attempt === attemptsMax) throw new OperationError(failure);
    const backoffMs = Math.min(backoff.minMs * 2 ** (attempt - 1), backoff.maxMs);
    const waitMs = Math.max(backoffMs, typeof outcome === "string" ? 0 : retryAfterMs(outcome));
    log(`${failure}. Trying again in ${formatDuration(waitMs)}`);
    await pause(waitMs, signal);
  }
}
