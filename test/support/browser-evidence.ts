// Leaves a picture and Playwright's trace of each page when a test fails.
import { cpSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, getTestContext, type SuiteContext, type TestContext } from "node:test";
import type { Browser, BrowserContext } from "playwright-core";
import { projectRoot } from "./project-root.ts";

const failures = process.env["BROWSER_FAILURES"] ?? join(projectRoot, ".cache/browser-failures");
/** A page that hangs gives no picture, but still a trace. */
const pictureMsMax = 10_000;

class Evidence {
  readonly #scratch = mkdtempSync(join(tmpdir(), "quorate-traces-"));
  readonly #open = new Set<BrowserContext>();
  /** The files of each test. `await using` closes a browser before the test's outcome is known. */
  readonly #saved = new Map<unknown, string[]>();
  #count = 0;

  constructor() {
    process.on("exit", () => rmSync(this.#scratch, { recursive: true, force: true }));
  }

  async follow(context: BrowserContext): Promise<void> {
    await context.tracing.start({ snapshots: true });
    this.#open.add(context);
    const close = context.close.bind(context);
    context.close = async (options) => {
      if (this.#open.delete(context)) await this.#save(context, getTestContext());
      await close(options);
    };
  }

  async saveBeforeClose(): Promise<void> {
    for (const context of this.#open) await this.#save(context, getTestContext());
    this.#open.clear();
  }

  async keepIfFailed(t: TestContext | SuiteContext): Promise<void> {
    if (t.passed) return;
    for (const context of this.#open) {
      await this.#save(context, t);
      await context.tracing.startChunk();
    }
    const names = this.#saved.get(t) ?? [];
    if (names.length === 0) return;
    const folder = join(failures, t.name.replaceAll(/\W+/g, "-").slice(0, 100));
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    for (const name of names) cpSync(join(this.#scratch, name), join(folder, name));
    t.diagnostic(`The pages' pictures and traces are in ${folder}`);
  }

  async #save(context: BrowserContext, test: unknown): Promise<void> {
    const names = this.#saved.get(test) ?? [];
    this.#saved.set(test, names);
    const write = async (name: string, work: (path: string) => Promise<unknown>): Promise<void> => {
      try {
        await work(join(this.#scratch, name));
        names.push(name);
      } catch (error) {
        console.log(`could not save ${name}: ${String(error)}`);
      }
    };
    const number = ++this.#count;
    for (const [at, page] of context.pages().entries()) {
      // Hiding the caret would add a style, which the page's policy forbids.
      const options = { caret: "initial", timeout: pictureMsMax } as const;
      await write(`page-${number}-${at + 1}.png`, (path) => page.screenshot({ path, ...options }));
    }
    await write(`trace-${number}.zip`, (path) => context.tracing.stopChunk({ path }));
  }
}

/** Covers the present test and its subtests, or else all tests of the file. */
export function keepEvidence(browser: Browser): void {
  const evidence = new Evidence();
  const newContext = browser.newContext.bind(browser);
  browser.newContext = async (options) => {
    const context = await newContext(options);
    await evidence.follow(context);
    return context;
  };
  const close = browser.close.bind(browser);
  browser.close = async (options) => {
    await evidence.saveBeforeClose();
    await close(options);
  };
  afterEach((t) => evidence.keepIfFailed(t));
  const test = getTestContext();
  if (test !== undefined && "after" in test) test.after(() => evidence.keepIfFailed(test));
}
