// How fast Chromium runs the playground's five members: it replays a link with puts and restarts.
import { parseArgs } from "node:util";
import type { TimedAction } from "../src/playground/engine/actions.ts";
import { planText } from "../src/playground/engine/plan-text.ts";
import { launchBrowser, openPage } from "../test/browser.ts";

const { values } = parseArgs({ options: { seconds: { type: "string", default: "300" } } });
const seconds = Number(values.seconds);

/** One put a second. Each member in turn is down for five seconds. */
function actionsAt(second: number): TimedAction[] {
  const [atMs, member] = [second * 1000, Math.floor(second / 10) % 5];
  const put = {
    atMs,
    member: (member + 1) % 5,
    kind: "put",
    key: "a",
    value: `${second}`,
  } as const;
  if (second % 5 !== 4) return [put];
  return [put, { atMs, member, kind: "fault", fault: "stopped", isOn: second % 10 === 4 }];
}

const actions = Array.from({ length: seconds }, (_, second) => actionsAt(second)).flat();
const plan = planText({ members: 5, seed: 1, atMs: seconds * 1000, actions });
const url = new URL(`../dist/console/playground/index.html#plan=${plan}`, import.meta.url);
const browser = await launchBrowser();
try {
  const { page } = await openPage(browser, url.href);
  await page.locator(`[aria-valuetext="${seconds}.000 s"]`).waitFor();
  const wallSeconds = (await page.evaluate<number>("performance.now()")) / 1000;
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable");
  const { metrics } = await session.send("Performance.getMetrics");
  const processorSeconds = metrics.find(({ name }) => name === "ProcessTime")!.value;
  const factor = (spent: number): string => `${(seconds / spent).toFixed(1)}× real time`;
  console.log(`Five members for ${seconds} simulated seconds, page load included:`);
  console.log(`${factor(wallSeconds)} by the clock`);
  console.log(`${factor(processorSeconds)} by the processor time of all the tab's threads`);
} finally {
  await browser.close();
}
