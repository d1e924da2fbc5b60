// Cleans a request's path and redirects to it, as Go's ServeMux does.
import type { IncomingMessage, ServerResponse } from "../../io/http/index.ts";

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
