// Serves a built site on loopback, as a plain static host would.
// VitePress's own preview listens on all interfaces.
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";

const contentTypes: Readonly<Record<string, string>> = {
  ".css": "text/css",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".json": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
};

export interface ServedSite extends Disposable {
  readonly url: string;
}

export async function serveSite(folder: string, base: string, port: number): Promise<ServedSite> {
  const server = createServer(({ url = "/" }, response) => {
    // Parsing removes each `..`, and nothing is decoded afterwards, so the path stays in the folder.
    const pathname = URL.parse(url, "http://localhost")?.pathname ?? "";
    const file = pathname.replace(/\/$/, "/index.html").slice(base.length);
    if (!pathname.startsWith(base)) return void response.writeHead(404).end();
    const type = contentTypes[extname(file)] ?? "application/octet-stream";
    readFile(join(folder, file)).then(
      (body) => response.writeHead(200, { "content-type": type }).end(body),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${base}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
