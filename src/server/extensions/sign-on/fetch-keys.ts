// Gets a provider's public keys, by OpenID discovery or from a file. Every address comes from the
// providers' file or from the provider itself, and never from a token.
import { createSecureContext } from "node:tls";
import * as v from "valibot";
import { errorText } from "../../../base/index.ts";
import type { ReadSettings } from "../../../io/host/index.ts";
import { ProxyError, sendOutside } from "../../../io/http-request/index.ts";
import { isProtectedUrl, type Provider } from "../../../io/providers-file/index.ts";

export const fetchTimeoutMs = 10_000;
const documentBytesMax = 1024 * 1024;
const keysMax = 100;

/** Where a provider's keys come from. Its paths are absolute. */
export type KeySource = Pick<
  Provider,
  "issuer" | "discoveryUrl" | "caFile" | "tokenFile" | "keysFile"
>;

const member = v.optional(v.string());
/** The members of a JSON Web Key that matter for verifying. Parsing drops all others. */
export const publicKey = v.object({
  kty: v.picklist(["RSA", "EC", "OKP"]),
  use: v.optional(v.literal("sig")),
  kid: member,
  alg: member,
  crv: member,
  n: member,
  e: member,
  x: member,
  y: member,
});
export type PublicKey = v.InferOutput<typeof publicKey>;

const keySet = v.object({ keys: v.pipe(v.array(v.unknown()), v.maxLength(keysMax)) });
const discovery = v.object({ issuer: v.string(), jwks_uri: v.string() });

export interface FetchedKeys {
  readonly keys: readonly PublicKey[];
  /** The provider's time, if its response told it. */
  readonly dateMs: number | undefined;
}

export async function fetchKeys(
  source: KeySource,
  read: ReadSettings,
  signal: AbortSignal,
): Promise<FetchedKeys> {
  const { issuer, keysFile } = source;
  if (keysFile !== undefined) {
    return { keys: keysIn(await read(keysFile), keysFile), dateMs: undefined };
  }
  const url =
    source.discoveryUrl ?? `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
  const found = await get(url, source, read, signal);
  const document = parsed(discovery, found.text, `${url} is not a discovery document`);
  if (document.issuer !== issuer) {
    throw new Error(`${url} names the issuer ${JSON.stringify(document.issuer.slice(0, 200))}`);
  }
  const keysUrl = document.jwks_uri;
  if (!isProtectedUrl(keysUrl) || (url.startsWith("https:") && !keysUrl.startsWith("https:"))) {
    throw new Error(`${url} has a jwks_uri that is not an https URL`);
  }
  const { text, dateMs } = await get(keysUrl, source, read, signal);
  return { keys: keysIn(text, keysUrl), dateMs: dateMs ?? found.dateMs };
}

/** Leaves out keys for encryption, shared secrets, and kinds that we do not know. */
function keysIn(text: string, origin: string): PublicKey[] {
  const { keys } = parsed(
    keySet,
    text,
    `${origin} is not a set of at most ${keysMax} JSON Web Keys`,
  );
  return keys
    .map(withoutNulls)
    .flatMap((key) => (v.is(publicKey, key) ? v.parse(publicKey, key) : []));
}

/** Some providers write null for a member that a key lacks. */
const withoutNulls = (key: unknown): unknown =>
  typeof key === "object" && key !== null
    ? Object.fromEntries(Object.entries(key).filter(([, value]) => value !== null))
    : key;

/** The parsers' own errors quote the text, which may be a secret if a path is wrong. */
function parsed<Shape extends v.GenericSchema>(
  shape: Shape,
  text: string,
  problem: string,
): v.InferOutput<Shape> {
  const result = v.safeParse(v.pipe(v.string(), v.parseJson(), shape), text);
  if (!result.success) throw new Error(problem);
  return result.output;
}

async function get(
  url: string,
  { caFile, tokenFile }: KeySource,
  read: ReadSettings,
  signal: AbortSignal,
): Promise<{ readonly text: string; readonly dateMs: number | undefined }> {
  // Both files are read each time, because Kubernetes replaces them.
  const login = tokenFile && { authorization: `Bearer ${(await read(tokenFile)).trim()}` };
  const ca = caFile && { secureContext: createSecureContext({ ca: await read(caFile) }) };
  const { status, headers, body } = await sendOutside(url, {
    method: "GET",
    headers: {
      accept: "application/json, application/jwk-set+json",
      "user-agent": "quorate",
      ...login,
    },
    timeoutMs: fetchTimeoutMs,
    signal,
    answerBytesMax: documentBytesMax,
    tls: () => ({ rejectUnauthorized: true, ...ca }),
  }).catch((error: NodeJS.ErrnoException) => {
    const isLate = signal.aborted && !(error instanceof ProxyError);
    const reason = isLate ? "no response in time" : errorText(error) || error.code;
    throw new Error(`${url}: ${reason}`, { cause: error });
  });
  if (status !== 200) throw new Error(`${url}: status ${status}`);
  // A response from a cache may have the date of the original.
  const dateMs = headers.age === undefined ? Date.parse(headers.date ?? "") : NaN;
  return { text: body.toString(), dateMs: Number.isNaN(dateMs) ? undefined : dateMs };
}
