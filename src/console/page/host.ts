// What the page needs from its surroundings. The defaults are those of a console on an HTTP server.
export interface PageHost {
  post(
    path: string,
    request: { headers: Record<string, string>; body: string; signal: AbortSignal | null },
  ): Promise<Response>;
  download(link: string): void;
  /** Starts again with a page that knows nothing of this one. */
  reload(): void;
  playgroundUrl: string;
  /** Shown above every view. */
  notice: string | undefined;
}

export const host: PageHost = {
  post: (path, request) => fetch(path, { ...request, method: "POST" }),
  download: (link) =>
    Object.assign(document.createElement("a"), { href: link, download: "" }).click(),
  reload: () => location.reload(),
  playgroundUrl: "playground/",
  notice: undefined,
};
