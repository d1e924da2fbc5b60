// Drives a real browser for the tests of web pages.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { keepEvidence } from "./browser-evidence.ts";
import { waitMsMax } from "./wait-limit.ts";

function chromiumPath(): string {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const candidates = ["chromium", "chromium-browser", "google-chrome"].flatMap((name) =>
    folders.map((folder) => join(folder, name)),
  );
  const path = process.env["CHROMIUM"] ?? candidates.find((each) => existsSync(each));
  return path ?? assert.fail("needs Chromium, on PATH (apt-get install chromium) or in CHROMIUM");
}

/** This list replaces Playwright's own. */
const disabledFeatures = [
  // The hidden toolbar and the spare processes take more processor time than our pages.
  "InitialWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIReloadButton,LensOverlay",
  "RenderDocument,SpareRendererForSitePerProcess",
  // These make connections.
  "AimEnabled,MediaRouter,NetworkTimeServiceQuerying,OptimizationHints,PreconnectToSearch,Translate",
  // These change or delay a navigation.
  "HttpsUpgrades,HttpsFirstBalancedModeAutoEnable,PaintHolding",
];

/** Starts a headless Chromium that makes no connections of its own. A failed test leaves its pages behind. */
export async function launchBrowser(): Promise<Browser> {
  const browser = await chromium.launch({
    executablePath: chromiumPath(),
    timeout: waitMsMax,
    args: [
      "--disable-gpu",
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      "--disable-software-rasterizer",
      "--disable-gpu-compositing",
      "--disable-site-isolation-trials",
      `--disable-features=${disabledFeatures.join()}`,
    ],
  });
  keepEvidence(browser);
  return browser;
}

/** Opens a tab. `problems` collects uncaught errors and breaches of the Content-Security-Policy. */
export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<{ page: Page; problems: string[] }> {
  const viewport = { width: 1200, height: 760 };
  const page = await browser.newPage({
    viewport,
    locale: "en-GB",
    reducedMotion: "reduce",
    ...options,
  });
  const problems: string[] = [];
  page.setDefaultTimeout(waitMsMax);
  page.on("pageerror", (error) => problems.push(error.stack ?? error.message));
  page.on("console", (message) => {
    if (/Content.Security.Policy/.test(message.text())) problems.push(message.text());
  });
  await page.goto(url);
  return { page, problems };
}

/** Fails with what axe finds on the page as it is now. */
export async function assertAccessible(page: Page): Promise<void> {
  if (await page.evaluate("typeof axe === 'undefined'")) {
    await page.evaluate(readFileSync(new URL(import.meta.resolve("axe-core/axe.min.js")), "utf8"));
  }
  const { violations } = await page.evaluate<{
    violations: { id: string; nodes: { html: string; failureSummary: string }[] }[];
  }>("axe.run({ resultTypes: ['violations'] }).then(({ violations }) => ({ violations }))");
  const found = violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
  );
  assert.deepEqual(found, []);
}

/** Writes docs/images/NAME.png when SCREENSHOTS is set. */
export async function screenshot(page: Page, name: string): Promise<void> {
  if (process.env["SCREENSHOTS"] === undefined) return;
  await page.screenshot({ path: join(import.meta.dirname, `../../docs/images/${name}.png`) });
}
