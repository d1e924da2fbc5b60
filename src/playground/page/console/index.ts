// The real console with its real server, on a member in this tab. It starts with an example application.
import { connect, type Etcd } from "../../../client/index.ts";
import type { PageHost } from "../../../console/page/index.ts";
import { answerLines, type Context, Downloads } from "../../../console/server/index.ts";
import { browserClock } from "../clock.ts";
import { addExample } from "./example.ts";
import { LiveMember } from "./member.ts";

const commandTimeoutMs = 10_000;

const notice =
  "This console runs on a cluster in your browser. Try setting db/pool to “ten”, or promoting staging.";

export async function startConsolePlayground(root: Element): Promise<void> {
  const member = new LiveMember();
  const endpoints = [member.endpoint];
  const downloads = new Downloads(browserClock);
  const clients = new Map<string, Etcd>();
  function clientOf(token: string): Etcd {
    const options = {
      endpoints,
      host: member.clientHost,
      timeoutMs: commandTimeoutMs,
      ...(token && { token }),
    };
    if (!clients.has(token)) clients.set(token, connect(options));
    return clients.get(token)!;
  }
  const context: Context = {
    etcd: clientOf(""),
    user: "",
    scope: undefined,
    timeZone: "UTC",
    signal: new AbortController().signal,
    access: {
      endpoints,
      tls: undefined,
      login: { username: "", password: "", token: "" },
      commandTimeoutMs,
    },
    downloads,
    clock: browserClock,
  };
  const post: PageHost["post"] = async (path, { headers, body, signal }) => {
    const { args, ...caller } = JSON.parse(body) as Pick<Context, "user" | "timeZone"> & {
      args: object;
    };
    const etcd = clientOf(headers["authorization"] ?? "");
    const ended = new AbortController();
    signal?.addEventListener("abort", () => ended.abort(), { signal: ended.signal });
    const lines = answerLines(
      { ...context, ...caller, etcd, signal: ended.signal },
      path.slice("api/".length),
      args,
    );
    return new Response(streamOf(lines, ended));
  };
  await addExample(context);
  // Loading the page adds its listeners, which the scenes must not get.
  const { showConsole } = await import("../../../console/page/index.ts");
  root.replaceChildren();
  showConsole(root, {
    post,
    download: (link) => void save(downloads, link),
    playgroundUrl: "index.html",
    notice,
  });
}

/** As over HTTP, the call's signal aborts when its response ends, and an aborted call yields nothing more. */
function streamOf(
  lines: AsyncIterable<string>,
  ended: AbortController,
): ReadableStream<Uint8Array> {
  return new ReadableStream({
    start(controller) {
      const copy = async (): Promise<void> => {
        for await (const line of lines) {
          ended.signal.throwIfAborted();
          controller.enqueue(new TextEncoder().encode(line));
        }
        controller.close();
      };
      copy()
        .catch((error: unknown) => controller.error(error))
        .finally(() => ended.abort());
    },
  });
}

async function save(downloads: Downloads, link: string): Promise<void> {
  const { fileName, contents } = downloads.take(link)!;
  const parts: BlobPart[] = [];
  for await (const part of contents())
    parts.push(typeof part === "string" ? part : Uint8Array.from(part));
  const href = URL.createObjectURL(new Blob(parts));
  Object.assign(document.createElement("a"), { href, download: fileName }).click();
  URL.revokeObjectURL(href);
}
