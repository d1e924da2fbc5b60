// Routing, request bodies and answers as Go's net/http has them.
import { BytePieces } from "../../base/index.ts";
import type { IncomingMessage, ServerResponse } from "../../io/http/index.ts";

export type Handler = (
  request: IncomingMessage,
  response: ServerResponse,
  query: URLSearchParams,
) => void;

/** http.Error: text/plain, nosniff and a newline behind the text. */
export function replyError(response: ServerResponse, status: number, text: string): void {
  response.statusCode = status;
  response.setHeader("Content-Type", "text/plain; charset=utf-8");
  response.setHeader("X-Content-Type-Options", "nosniff");
  response.end(`${text}\n`);
}

export function replyJson(response: ServerResponse, body: string): void {
  response.setHeader("Content-Type", "application/json");
  response.end(body);
}

/** Allows only GET. `refused` gets the path of any other request. */
export const onlyGet =
  (handler: Handler, refused: (path: string) => void = () => {}): Handler =>
  (request, response, query) => {
    if (request.method === "GET") return handler(request, response, query);
    response.setHeader("Allow", "GET");
    replyError(response, 405, "Method Not Allowed");
    refused((request.url ?? "").split("?", 1)[0]!);
  };

/**
 * Dispatches by path, or by `routeOf` if given. Other requests get Go's 404 or a redirect to the clean
 * path.
 */
export function router(
  routes: ReadonlyMap<string, Handler>,
  routeOf: (path: string) => string = (path) => path,
): (request: IncomingMessage, response: ServerResponse) => void {
  return (request, response) => {
    const [path = "", query = ""] = (request.url ?? "").split("?", 2);
    const clean = cleanPath(path);
    if (clean !== path) return redirect(request, response, clean);
    const handler = routes.get(routeOf(path));
    if (handler === undefined) return replyError(response, 404, "404 page not found");
    handler(request, response, new URLSearchParams(query));
  };
}

// The body of a small request.
/** Calls back once, with the bytes or an error. */
export function readBody(
  request: IncomingMessage,
  bytesMax: number,
  done: (body: Uint8Array | "too large" | "broken") => void,
): void {
  const pieces = new BytePieces();
  let isOver = false;
  const finish = (body: Uint8Array | "too large" | "broken"): void => {
    if (isOver) return;
    isOver = true;
    done(body);
  };
  request.on("data", (piece: Uint8Array) => {
    if (pieces.length + piece.length > bytesMax) finish("too large");
    else if (!isOver) pieces.push(piece);
  });
  request.on("end", () => finish(pieces.take()));
  request.on("error", () => finish("broken"));
  request.on("close", () => finish("broken"));
}

/** The path without empty parts, `.` and `..`, and with its last slash (net/http/server.go, cleanPath). */
export function cleanPath(path: string): string {
  if (!/\/(?:\/|\.{1,2}(?:\/|$))/.test(path)) return path;
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  const clean = `/${parts.join("/")}`;
  return path.endsWith("/") && clean !== "/" ? `${clean}/` : clean;
}

/** Redirects to the clean form of a path, with the same body as Go's ServeMux. */
export function redirect(
  { url = "", method }: IncomingMessage,
  response: ServerResponse,
  path: string,
): void {
  const query = url.includes("?") ? url.slice(url.indexOf("?")) : "";
  // Browsers take `/\host` for another host.
  const escaped = path.replaceAll(/[^A-Za-z0-9\-._~!$&'()*+,;=:@%/]/g, encodeURIComponent);
  const location = `${escaped}${query}`;
  response.statusCode = 307;
  response.setHeader("Location", location);
  if (method !== "GET" && method !== "HEAD") return void response.end();
  response.setHeader("Content-Type", "text/html; charset=utf-8");
  response.end(`<a href="${htmlOf(location)}">Temporary Redirect</a>.\n\n`);
}

/** html.EscapeString. */
const htmlOf = (text: string): string =>
  text.replaceAll(/[&<>"']/g, (character) => `&${entities[character]!};`);
const entities: Readonly<Record<string, string>> = {
  "&": "amp",
  "<": "lt",
  ">": "gt",
  '"': "#34",
  "'": "#39",
};
