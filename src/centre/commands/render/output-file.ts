// The file that render writes, with its check and reload commands.
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { escapeForTerminal } from "../../../base/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { OperationError } from "../../../connection/index.ts";
import {
  cachedDigestOfFile,
  digestOf,
  digestOfContent,
  digestOfFile,
  readRegularFile,
} from "./digests.ts";
import { programEnvironment } from "./program-environment.ts";
import { type FileAccess, followLinks, replaceFile, siblingOf } from "./replace-file.ts";
import { runShellCommand } from "./shell-command.ts";
import { StateFile } from "./state-file.ts";

const advice: Readonly<Record<string, string>> = {
  ENOENT: ". Create its directory first",
  EACCES: ". This user must be able to read the file and to write to its directory",
  EBUSY: ". A file that is a mount point cannot be replaced, so mount its directory",
};

/** One rewrite may follow a manual edit. A series of them means that another program keeps writing the file. */
const rewritesBeforeWarning = 2;

export class CheckFailedError extends OperationError {}

export class OutputFile {
  /** Safe to print. */
  readonly name: string;
  readonly #call: Call;
  readonly #signal: AbortSignal;
  readonly #state: StateFile;
  /** The target of --output at the last update, after following symbolic links. */
  #path: string;
  #hasWarnedOfAcl = false;
  readonly #digestOfOutput = cachedDigestOfFile();
  /** What `inspect` has found in the file, until the update that follows it. */
  #inspected: string | undefined;
  /** The file as the last successful update left it. */
  #last: { readonly content: Uint8Array; readonly access: FileAccess } | undefined;
  /** The digest of the last content that passed the check. One that compares with the old file cannot pass twice. */
  #checked: string | undefined;
  /** How many updates in a row had to put the same content back. */
  #rewrites = 0;

  private constructor(call: Call, signal: AbortSignal) {
    this.#call = call;
    this.#signal = signal;
    this.#path = call.flags.string("output");
    this.name = escapeForTerminal(this.#path);
    this.#state = new StateFile(call);
  }

  /** Loads the state at once, because somebody may write the file while the cluster is still unreachable. */
  static async open(call: Call, signal: AbortSignal): Promise<OutputFile> {
    const file = new OutputFile(call, signal);
    // The first update reports a path that cannot be used.
    const path = await followLinks(file.#path).catch(() => undefined);
    if (path === undefined) return file;
    file.#path = path;
    await file.#state.load(path);
    const { content } = file.#state;
    file.#checked = content?.stage === "checked" ? content.digest : undefined;
    return file;
  }

  /**
   * The path of a marker file that exists from before a replacement until its reload succeeds, so
   * that a restart does not lose the reload. It lies next to the output, because a container that
   * is restarted keeps its volumes, but may lose its state directory.
   */
  get #marker(): string {
    return siblingOf(this.#path, "reload-pending");
  }

  /**
   * The content is foreign if it is neither that of the last update nor the `next` one. The program
   * may have loaded it, so a reload stays due even if somebody puts the old content back.
   */
  async inspect(next: Uint8Array | undefined): Promise<"own" | "foreign" | "missing"> {
    const output = this.#call.flags.string("output");
    const digest = await followLinks(output).then(this.#digestOfOutput, () => undefined);
    this.#inspected = digest;
    if (this.#last === undefined) {
      if (digest !== undefined && this.#state.needsReload(digest))
        await this.#state.setContent(this.#path, undefined);
      return "own";
    }
    if ([this.#last.content, next].some((own) => own && digestOfContent(own) === digest))
      return "own";
    if (digest === undefined) return "missing";
    await this.#state.setContent(this.#path, undefined);
    return "foreign";
  }

  /** Returns the content, and whether the program is known to have been given it. */
  async read(): Promise<{ content: Uint8Array | undefined; isLoaded: boolean }> {
    const { flags } = this.#call;
    const content = await followLinks(flags.string("output"))
      .then(readRegularFile)
      .catch(() => undefined);
    if (content === undefined || flags.string("reload") === "") return { content, isLoaded: true };
    return {
      content,
      isLoaded: !existsSync(this.#marker) && !this.#state.needsReload(digestOf(content)),
    };
  }

  /** @throws OperationError if the old file had to be kept. */
  async update(
    content: Uint8Array,
    { skipsCheck } = { skipsCheck: false },
  ): Promise<{ outcome: "written" | "unchanged"; needsReload: boolean }> {
    const { flags } = this.#call;
    const hasReload = flags.string("reload") !== "";
    const isKnownEqual =
      this.#inspected !== undefined && this.#inspected === digestOfContent(content);
    this.#inspected = undefined;
    if (skipsCheck) this.#checked = digestOfContent(content);
    const beforeRename = async (candidate: string): Promise<void> => {
      const failure = skipsCheck ? undefined : await this.#run("check", candidate);
      if (failure !== undefined) throw new CheckFailedError(failure);
      this.#checked = digestOfContent(content);
      if (!flags.bool("watch") && flags.string("check") !== "")
        await this.#state.recordPassedCheck(this.#path, this.#checked);
      if (hasReload && !existsSync(this.#marker)) await writeFile(this.#marker, "", { flag: "wx" });
    };
    const onUnknownAcl = (): void => {
      if (this.#hasWarnedOfAcl) return;
      this.#hasWarnedOfAcl = true;
      this.#call.err(
        `warning: GNU cp is missing or failed. If ${this.name} has an ACL, it is lost and the file's group may gain access\n`,
      );
    };
    try {
      this.#path = await followLinks(flags.string("output"));
      const mode = flags.isChanged("mode") ? Number.parseInt(flags.string("mode"), 8) : undefined;
      const lastAccess = this.#last?.access;
      const options = { mode, lastAccess, isKnownEqual, beforeRename, onUnknownAcl };
      const { outcome, access } = await replaceFile(this.#path, content, options);
      if (outcome === "created" && this.#last !== undefined) this.#warnOfLoss(access);
      this.#countRewrites(content, { wasReplaced: outcome === "replaced" });
      const wasInterrupted = this.#last === undefined && existsSync(this.#marker);
      this.#last = { content, access };
      // Even if this content was reloaded before, the program may have started on the replaced file.
      if (outcome !== "unchanged") return { outcome: "written", needsReload: hasReload };
      if (!hasReload) return { outcome, needsReload: false };
      if (flags.bool("watch")) await this.#state.setContent(this.#path, this.#state.content);
      const needsReload = wasInterrupted || this.#state.needsReload(digestOfContent(content));
      return { outcome, needsReload };
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === undefined) throw error;
      // The rest of the message names the temporary file, which differs at each attempt.
      const cause = message.split(",")[0];
      throw new OperationError(`cannot write ${this.name}: ${cause}${advice[code] ?? ""}`);
    }
  }

  #warnOfLoss({ mode, uid, gid }: FileAccess): void {
    const octal = (mode & 0o777).toString(8).padStart(4, "0");
    this.#call.err(
      `warning: ${this.name} had disappeared. The new file has the mode ${octal} and the owner ${uid}:${gid}. ` +
        "If the old file had an ACL, set it again\n",
    );
  }

  #countRewrites(content: Uint8Array, { wasReplaced }: { wasReplaced: boolean }): void {
    const isRewrite =
      wasReplaced && this.#last !== undefined && Buffer.compare(this.#last.content, content) === 0;
    this.#rewrites = isRewrite ? this.#rewrites + 1 : 0;
    if (this.#rewrites !== rewritesBeforeWarning) return;
    this.#call.err(
      `warning: ${this.name} keeps changing although its keys do not. ` +
        "Another program writes it too, perhaps a second quorate render. Run only one for each file\n",
    );
  }

  /**
   * Returns the reason if it fails. Calls `onOtherContent` if somebody has replaced the file since
   * the last update, so that the program gets their content.
   */
  async reload(onOtherContent?: () => void): Promise<string | undefined> {
    await this.#state.setContent(this.#path, undefined);
    const digest = await digestOfFile(this.#path);
    const isWatcher = this.#call.flags.bool("watch");
    if (isWatcher && (await this.#state.takePassedCheck(this.#path, digest)))
      this.#checked = digest;
    // Somebody else may have written content that the watcher's check rejects.
    const isUnchecked = isWatcher && (digest === undefined || digest !== this.#checked);
    const rejection = isUnchecked ? await this.#run("check", this.#path) : undefined;
    const reach = (stage: "checked" | "reloaded"): Promise<void> =>
      this.#state.setContent(this.#path, digest === undefined ? undefined : { stage, digest });
    if (isWatcher && rejection === undefined) await reach("checked");
    const failure = rejection ?? (await this.#run("reload", this.#path));
    if (this.#last !== undefined && digest !== digestOfContent(this.#last.content))
      onOtherContent?.();
    if (failure !== undefined) return failure;
    await reach("reloaded");
    await rm(this.#marker, { force: true }).catch((error: Error) =>
      this.#call.err(
        `the reload command will run again at the next start: ${escapeForTerminal(error.message)}\n`,
      ),
    );
    this.#call.err("the reload command succeeded\n");
    return undefined;
  }

  async #run(flag: "check" | "reload", path: string): Promise<string | undefined> {
    const { flags } = this.#call;
    if (flags.string(flag) === "") return undefined;
    const failure = await runShellCommand(flags.string(flag), {
      environment: { ...programEnvironment(this.#call), QUORATE_FILE: path },
      timeoutMs: flags.durationMs("exec-timeout"),
      timeoutFlag: "--exec-timeout",
      signal: this.#signal,
      // The command shares our log. Most programs fail if they cannot write their output.
      output: this.#call.isLogFailing?.() === true ? "ignore" : "inherit",
    });
    return failure === undefined ? undefined : `the ${flag} command ${failure}`;
  }
}
