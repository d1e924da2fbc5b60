// console/page: the console in a browser. It reaches its server only through a `PageHost`, so the playground
// can run both in one tab.
import { h, render } from "preact";
import { App } from "./app.tsx";
import { host, type PageHost } from "./host.ts";
import { onKeyDown } from "./keyboard.ts";

export type { PageHost } from "./host.ts";

export function showConsole(root: Element, given: Partial<PageHost> = {}): void {
  Object.assign(host, given);
  addEventListener("keydown", onKeyDown);
  render(h(App, null), root);
}
