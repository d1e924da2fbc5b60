// Calls to the console's server.
import { signal } from "@preact/signals";
import type { Calls, Failure } from "../server/index.ts";
import { host } from "./host.ts";

export type CallName = keyof Calls;
export type Arguments<Name extends CallName> =
  Parameters<Calls[Name]> extends [unknown, infer Given] ? Given : object;
export type Answer<Name extends CallName> =
  ReturnType<Calls[Name]> extends AsyncIterable<infer Item>
    ? Item
    : Awaited<ReturnType<Calls[Name]>>;

interface CallKind {
  readonly isPoll?: boolean;
}

async function post(
  name: CallName,
  args: unknown,
  signal: AbortSignal | null,
  { isPoll }: CallKind,
): Promise<Response> {
  const { user = "", token = "" } = (name === "signIn" ? undefined : login.peek()) ?? {};
  const body = JSON.stringify({ args, user, timeZone, isPoll });
  const response = await host
    .post(`api/${name}`, {
      // Even an empty header would replace the browser's credentials for a proxy with basic authentication.
      headers: token === "" ? {} : { authorization: token },
      body,
      signal,
    })
    .catch(() => {
      throw new Error("The console server is not responding. Is it still running?");
    });
  if (response.ok) return response;
  // The console sends its errors as plain text, so an HTML page comes from a proxy.
  if (response.headers.get("content-type")?.startsWith("text/html") !== true)
    throw new Error(await response.text());
  const hint =
    response.status === 413
      ? "The proxy must accept request bodies of up to 16 MiB."
      : "Is the console running?";
  throw new Error(
    `The proxy in front of the console responded with status ${response.status}. ${hint}`,
  );
}

async function* linesOf(response: Response): AsyncGenerator<string> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  const next = () =>
    reader.read().catch(() => {
      throw new Error(
        "The connection to the console server was lost before the response was complete.",
      );
    });
  for (let read = await next(); !read.done; read = await next()) {
    const lines = read.value.split("\n");
    lines[0] = rest + lines[0]!;
    rest = lines.pop()!;
    yield* lines.filter((line) => line !== "");
  }
}

/**
 * Yields the responses of a call. If etcd rejects the token, this waits for the user to sign in,
 * and then repeats the call.
 */
export async function* stream<Name extends CallName>(
  name: Name,
  args: Arguments<Name>,
  signal: AbortSignal | null = null,
  kind: CallKind = {},
): AsyncGenerator<Answer<Name>> {
  const usedLogin = login.peek();
  let hasAnswered = false;
  for await (const line of linesOf(await post(name, args, signal, kind))) {
    const { answer, failure } = JSON.parse(line) as { answer: Answer<Name>; failure?: Failure };
    if (failure !== undefined) {
      if (failure.needsSignIn && name === "signOut") return yield answer;
      if (!failure.needsSignIn || hasAnswered || name === "signIn")
        throw new Error(failure.message);
      if (login.peek() === usedLogin) await askToSignIn();
      return yield* stream(name, args, signal);
    }
    hasAnswered = true;
    yield answer;
  }
}

export async function call<Name extends CallName>(
  name: Name,
  args: Arguments<Name>,
  signal?: AbortSignal,
  kind?: CallKind,
): Promise<Answer<Name>> {
  for await (const answer of stream(name, args, signal, kind)) return answer;
  throw new Error("The console server sent no response.");
}

export const download = (link: string): void => host.download(link);

/** The page's user. The token lives in this module's memory and nowhere else. A shared console uses a cookie. */
export const login = signal<{ readonly user: string; readonly token: string } | undefined>();

export const timeZone = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/**
 * Whether the console is read-only, and whether it shows authors to this user. The server enforces
 * both.
 */
export const isReadOnly = signal(false);
export const showsAuthors = signal(false);

/** Set while calls wait for the user to sign in. */
export const signInRequest = signal<PromiseWithResolvers<void> | undefined>();

function askToSignIn(): Promise<void> {
  signInRequest.value ??= Promise.withResolvers();
  return signInRequest.value.promise;
}
