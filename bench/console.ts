// The console's size, its first view, and its tree with many keys. Flags: --keys N, --kind quorate|etcd.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import { connect } from "../src/client/index.ts";
import { launchBrowser, openPage } from "../test/browser.ts";
import { ask, runQuorate } from "../test/console/test-console.ts";
import { run } from "../test/e2e/command.ts";
import { type Kind, ServerProcess } from "../test/e2e/server-process.ts";
import { peer } from "../test/peers/peers.ts";
import { projectRoot } from "../test/project-root.ts";
import { median } from "./report.ts";

const { values } = parseArgs({
  options: {
    keys: { type: "string", default: "1000000" },
    kind: { type: "string", default: "quorate" },
  },
});

await using server = await ServerProcess.start({
  kind: values.kind as Kind,
  flags: ["--unsafe-no-fsync"],
});
const loaded = await run(peer("preload"), [
  `-endpoint=${server.endpoint}`,
  `-count=${values.keys}`,
  "-value-size=16",
]);
if (loaded.code !== 0) throw new Error(loaded.stderr);
await using served = await runQuorate(
  ["console", `--endpoints=${server.endpoint}`, "--listen=0"],
  /(http:\S+)\n/,
);

/** The longest wait of a small read while the tree's two levels are asked for twenty times. */
async function longestWaitMs(): Promise<number> {
  await using etcd = connect(server.endpoint);
  await etcd.get("probe");
  let [longest, isDone] = [0, false];
  const probe = async (): Promise<void> => {
    for (; !isDone; await pause(1)) {
      const startMs = performance.now();
      await etcd.get("probe");
      longest = Math.max(longest, performance.now() - startMs);
    }
  };
  const probing = probe();
  for (let round = 0; round < 40; round++)
    await ask(served.url, "tree", { prefix: round % 2 === 0 ? "" : "bench/", separator: "/" });
  isDone = true;
  await probing;
  return longest;
}

/** From the start of the navigation to the frame that shows `selector`; the median of five loads. */
async function shownAfterMs(hash: string, selector: string): Promise<number> {
  await using browser = await launchBrowser();
  const { page } = await openPage(browser, served.url + hash);
  await page.addInitScript(`window.shown = new Promise(function look(done) {
    const isShown = () => document.querySelector("${selector}");
    requestAnimationFrame(() => (isShown() ? done(performance.now()) : look(done)));
  })`);
  const times: number[] = [];
  while (times.length < 5)
    times.push(await page.reload().then(() => page.evaluate<number>("shown")));
  return median(times);
}

const sizes = ["index.html", "main.js", "style.css", "icon.svg"].map(
  (name) => gzipSync(readFileSync(join(projectRoot, "dist/console", name))).length,
);
console.log(`${values.kind}, ${values.keys} keys`);
console.table({
  "page, compressed (kB)": Math.round(sizes.reduce((sum, size) => sum + size) / 1000),
  "first view with its changes (ms)": Math.round(await shownAfterMs("", ".change")),
  "page with the tree's folder open (ms)": Math.round(
    await shownAfterMs("#keys?prefix=bench/", ".branch a"),
  ),
  "longest read beside the tree (ms)": Math.round(await longestWaitMs()),
});
