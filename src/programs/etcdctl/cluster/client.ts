// A command's connection to the cluster. It applies the flags' limits, reports failures with
// etcdctl's texts and prints responses in the chosen format.
import { escapeForTerminal } from "../../../base/index.ts";
import { Code, codeName, errorByMessage } from "../../../core/errors/index.ts";
import {
  type AttemptFailure,
  CallError,
  methods,
  type UnaryMethod,
  Wire,
} from "../../../client/wire/index.ts";
import { tokenOfConnection } from "../../../connection/tokens/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { logText, type Style } from "../../../terminal/go-output/index.ts";
import { loadDescriptions, print, type View } from "../print/view.ts";
import {
  hintFor,
  loadTls,
  readSettings,
  type Settings,
} from "../../../terminal/connection/index.ts";

export interface AskOptions {
  /** Default: `--command-timeout`. An explicit undefined means no limit. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Retries a write even if an earlier attempt may have been applied. */
  readonly idempotent?: boolean;
  /** Sends the call to this endpoint only. */
  readonly endpoint?: string;
  /** Exit code when the call fails. Default: 1. */
  readonly exitCode?: number;
  /** Wraps the error's text in a longer message. */
  readonly wrapError?: (failure: string) => string;
}

export class Client implements Disposable {
  readonly settings: Settings;
  readonly wire: Wire;
  readonly call: Call;
  style: Style;
  /** The logger's name. Go's client uses another in some commands. */
  logger = "etcd-client";
  /** Aborts if the login reaches no member. The program then exits before any other call. */
  readonly #loginFailed = new AbortController();

  constructor(call: Call, settings: Settings, wire: WireSettings) {
    this.call = call;
    this.settings = settings;
    this.style = settings.style;
    this.wire = new Wire({
      ...wire,
      loadDefaultTls: async () => (await import("./default-tls.ts")).defaultTls,
      dialTimeoutMs: settings.dialTimeoutMs || undefined,
      keepalive: settings.keepalive,
      sendBytesMax: settings.requestBytesMax || undefined,
      receiveBytesMax: settings.receiveBytesMax || undefined,
      onAttemptFailed: (failure) => this.#logFailure(failure),
    });
  }

  /** Makes a call. Rejects with an ExitError that has etcdctl's text. */
  async ask<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Partial<Request>,
    options: AskOptions = {},
  ): Promise<Response> {
    const { exitCode = 1, wrapError = (failure: string) => failure, signal, endpoint } = options;
    const { timeoutMs } = { timeoutMs: this.settings.commandTimeoutMs, ...options };
    const signals = this.settings.login.username === "" ? [] : [this.#loginFailed.signal];
    if (signal !== undefined) signals.push(signal);
    try {
      const ends = { timeoutMs, signal: signals[1] ? AbortSignal.any(signals) : signals[0] };
      return await this.wire.call(method, request, {
        ...ends,
        endpoint,
        idempotent: options.idempotent,
      });
    } catch (error) {
      const { path } = error as CallError;
      const text = failureText(error);
      // Go's client logs in when it is made, before the command does anything.
      if (path === methods.authenticate.path || this.#loginFailed.signal.aborted) {
        throw new ExitError(
          2,
          this.#loginFailed.signal.aborted ? deadlineText : text,
          hintFor(this.call, error),
        );
      }
      throw new ExitError(exitCode, wrapError(text), hintFor(this.call, error));
    }
  }

  show<Answer>(view: View<Answer>, answer: Answer): void {
    print(view, answer, this.style, this.call.out);
  }

  [Symbol.dispose](): void {
    this.wire.close();
  }

  #logFailure({ path, attempt, endpoint, code, message }: AttemptFailure): void {
    if (path === methods.authenticate.path && code === Code.DeadlineExceeded) {
      this.#loginFailed.abort();
    }
    if (!unaryPaths.has(path) || this.wire.closed.aborted) return;
    const target = this.settings.endpoints[0]?.replace(/^\w+:\/\//, "") ?? "";
    const peer =
      endpoint === undefined
        ? "Peer{Addr: <nil>, LocalAddr: <nil>, AuthInfo: <nil>}"
        : `Peer{Addr: '${endpoint.replace(/^\w+:\/\//, "")}', LocalAddr: <nil>, AuthInfo: <nil>}`;
    const fields = {
      target: `etcd-endpoints://0x0/${target}`,
      peer,
      method: path,
      attempt,
      error: `rpc error: code = ${codeName(code as Code)} desc = ${message}`,
    };
    const caller = "etcdctl/client";
    const text = "retrying of unary invoker failed";
    this.call.err(logText({ level: "warn", logger: this.logger, caller, message: text, fields }));
  }
}

export const deadlineText = "context deadline exceeded";

const unaryPaths: ReadonlySet<string> = new Set(
  Object.values(methods).flatMap(({ kind, path }) => (kind === "unary" ? [path] : [])),
);

/** etcd's own errors print only their text. Others include their code. */
export function failureText(error: unknown): string {
  if (!(error instanceof Error) || !("code" in error)) return String(error);
  const code = error.code as Code;
  if (code === Code.DeadlineExceeded) return deadlineText;
  if (code === Code.Canceled) return "context canceled";
  if (errorByMessage(error.message) !== undefined) return error.message;
  return `rpc error: code = ${codeName(code)} desc = ${escapeForTerminal(error.message)}`;
}

type WireSettings = Pick<
  ConstructorParameters<typeof Wire>[0],
  "endpoints" | "tls" | "username" | "password" | "token"
>;

/** Reads the flags and makes the client; nothing is sent yet. */
export async function connect(call: Call): Promise<Client> {
  return clientFor(call, await readSettings(call));
}

export async function clientFor(call: Call, settings: Settings): Promise<Client> {
  const { endpoints, login, requestBytesMax, receiveBytesMax } = settings;
  const { format } = settings.style;
  if (format === "json" || format === "protobuf") await loadDescriptions();
  const tls = await loadTls(settings);
  if (receiveBytesMax > 0 && requestBytesMax > receiveBytesMax) {
    const limits = `(${receiveBytesMax} bytes) must be greater than send limit (${requestBytesMax} bytes)`;
    throw new ExitError(2, `gRPC message recv limit ${limits}`);
  }
  if (endpoints.length === 0) {
    throw new ExitError(2, "etcdclient: no available endpoints");
  }
  try {
    return new Client(call, settings, {
      endpoints,
      tls,
      ...login,
      token: tokenOfConnection(login.token),
    });
  } catch (error) {
    throw error instanceof CallError ? new ExitError(2, error.message) : error;
  }
}
