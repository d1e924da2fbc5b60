// Routing and responses that behave like Go's net/http.
import type { IncomingMessage, ServerResponse } from "../../io/http/index.ts";
import { cleanPath, redirect } from "./redirect.ts";

export type Handler = (
  request: IncomingMessage,
  response: ServerResponse,
  query: URLSearchParams,
) => void;

/** http.Error: text/plain, nosniff and a newline after the text. */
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
