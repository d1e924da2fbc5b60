// Starts the playground and connects it to the browser's frames, address and keyboard.
import { batch } from "@preact/signals";
import { render } from "preact";
import { Player } from "../player.ts";
import { App } from "./app.tsx";
import { startConsolePlayground } from "./console/index.ts";
import { loadHashes } from "./crypto.ts";

/** A tab that was hidden goes on where it was. */
const frameMsMax = 100;

function animate(player: Player, beforeMs?: number): void {
  requestAnimationFrame((nowMs) => {
    animate(player, nowMs);
    batch(() => player.frame(Math.min(nowMs - (beforeMs ?? nowMs), frameMsMax)));
  });
}

function onKey(player: Player, event: KeyboardEvent): void {
  const isIn = (selector: string): boolean => (event.target as Element).matches(selector);
  if (event.altKey || event.ctrlKey || event.metaKey || isIn("input, select, .scroll")) return;
  if (event.key === "ArrowLeft") player.previousEvent();
  else if (event.key === "ArrowRight") player.nextEvent();
  else if (event.key === " " && isIn("body, a")) player.isPlaying.value = !player.isPlaying.value;
  else return;
  event.preventDefault();
}

function followConsoleTheme(): void {
  try {
    document.documentElement.dataset["theme"] = localStorage.getItem("theme") ?? "";
  } catch {
    // An embedded page may have no storage. It follows the system's theme.
  }
}

function startScenes(): void {
  const isAnimated = !matchMedia("(prefers-reduced-motion: reduce)").matches;
  const player = new Player(location.hash.slice(1), { isAnimated });
  addEventListener("hashchange", () => batch(() => player.open(location.hash.slice(1))));
  addEventListener("keydown", (event) => onKey(player, event));
  addEventListener("error", ({ error, message }) => player.fail(error ?? message));
  const root = document.querySelector("#playground")!;
  root.replaceChildren();
  render(<App player={player} />, root);
  animate(player);
}

/** Both pages load this script, because they share the member's code, and a file: URL allows no chunks. */
async function start(): Promise<void> {
  followConsoleTheme();
  await loadHashes();
  const root = document.querySelector("#console");
  if (root === null) return startScenes();
  await startConsolePlayground(root);
}

void start();
