// `CommandSpec` declares a command. `Command` holds its state during one run.
import { Flag, type FlagSpec } from "./flag.ts";
import { FlagSet } from "./flag-set.ts";

export type ArgumentRule = (command: Command, given: readonly string[]) => string | undefined;

export interface CommandSpec {
  /** The first word is the name: "get [options] <key> [range_end]". */
  readonly use: string;
  readonly aliases?: readonly string[];
  readonly short: string;
  readonly long?: string;
  readonly example?: string;
  /** The `id` of one of the parent's groups. */
  readonly group?: string;
  readonly groups?: readonly { readonly id: string; readonly title: string }[];
  /** Runs when it is named, but help texts and shells do not list it. */
  readonly hidden?: boolean;
  /** Leaves "[flags]" out of the usage line. */
  readonly omitsFlagsFromUsage?: boolean;
  /**
   * The subcommands of a delegate. If a user types one of them without this command's name, the
   * error suggests the full command.
   */
  readonly delegatedCommands?: readonly string[];
  /** Other words that people type for this command. */
  readonly suggestFor?: readonly string[];
  /** Flags of this command alone. */
  readonly flags?: readonly FlagSpec[];
  /** Flags of this command and of all below it. */
  readonly sharedFlags?: readonly FlagSpec[];
  /** False for a command that takes none of its parents' shared flags. */
  readonly inheritsFlags?: boolean;
  readonly arguments?: ArgumentRule;
  /** The exit code for a wrong command line. Default: 1. */
  readonly usageExitCode?: number;
  /** What a shell offers for the first argument. */
  readonly argumentCompletions?: readonly string[];
  readonly commands?: readonly CommandSpec[];
  /** Returns the exit code, or nothing for 0. It should import its code itself, so that starts stay fast. */
  readonly run?: (call: Call) => Promise<number | void> | number | void;
  /** Used instead of `run` by a command that is another program and parses its own arguments. */
  readonly delegate?: Delegate;
}

/** Each function gets the arguments after the command's name. */
interface Delegate {
  readonly run: (argv: readonly string[]) => Promise<number | void>;
  readonly help: (topics: readonly string[], io: ProcessIo) => Promise<number | void>;
  readonly complete: (
    words: readonly string[],
    io: ProcessIo & { readonly isPlain: boolean },
  ) => Promise<number | void>;
}

/** Where a program reads and writes. */
export interface ProcessIo {
  readonly out: (data: string | Uint8Array) => void;
  readonly err: (text: string) => void;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Opens standard input. */
  readonly input?: () => AsyncIterable<Uint8Array>;
  /**
   * Keeps signals and output errors from terminating the process, until the returned trap is
   * disposed of.
   */
  readonly trapSignals?: () => SignalTrap;
  /**
   * For a command whose work matters more than what it prints. After this call, output that cannot
   * be written is dropped and the process continues. Signals are handled as before.
   */
  readonly treatOutputAsLog?: (options?: { readonly exitsOnClosedPipe: boolean }) => void;
  /** After `treatOutputAsLog`, returns true if the last message to standard error could not be written. */
  readonly isLogFailing?: () => boolean;
}

export interface SignalTrap extends Disposable {
  /** Aborts at the first SIGINT, SIGTERM or SIGHUP. A second one terminates the process. */
  readonly signal: AbortSignal;
  /** 128 plus the number of that signal, if one came. */
  readonly exitCode: () => number | undefined;
}

/** What a command gets when it runs. */
export interface Call extends ProcessIo {
  readonly command: Command;
  readonly flags: FlagSet;
  readonly arguments: readonly string[];
  /** The number of arguments before `--`, or undefined if there is no `--`. */
  readonly countAtDash: number | undefined;
}

const leastNameWidth = 11;

export class Command {
  readonly spec: CommandSpec;
  readonly parent: Command | undefined;
  readonly name: string;
  readonly commands: Command[];
  /** The `help` command that every program has. */
  helpCommand: Command | undefined;
  readonly #unshared: Flag[];
  readonly #shared: Flag[];

  constructor(spec: CommandSpec, parent?: Command) {
    this.spec = spec;
    this.parent = parent;
    this.name = spec.use.split(" ", 1)[0]!;
    this.commands = (spec.commands ?? []).map((child) => new Command(child, this));
    this.#unshared = (spec.flags ?? []).map((flag) => new Flag(flag));
    this.#shared = (spec.sharedFlags ?? []).map((flag) => new Flag(flag));
  }

  get root(): Command {
    return this.parent?.root ?? this;
  }

  /** The full name, such as "etcdctl member add". */
  get path(): string {
    return this.parent === undefined ? this.name : `${this.parent.path} ${this.name}`;
  }

  get isRunnable(): boolean {
    return this.spec.run !== undefined || this.spec.delegate !== undefined;
  }

  /** Shown in help texts and offered by shells. */
  get isAvailable(): boolean {
    if (this.spec.hidden === true || this.parent?.helpCommand === this) return false;
    return this.isRunnable || this.commands.some((child) => child.isAvailable);
  }

  /** The subcommands, sorted by name. */
  get sortedCommands(): readonly Command[] {
    return this.commands.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** The width of the column in which a help text names this command's children. */
  get nameWidth(): number {
    return Math.max(leastNameWidth, ...this.commands.map((child) => child.name.length));
  }

  /** Adds `-h, --help`. As in cobra, a command gets it only when it runs or shows its help. */
  addHelpFlag(): void {
    if (this.flags.get("help") !== undefined) return;
    const usage = `help for ${this.name}`;
    this.#unshared.push(new Flag({ name: "help", kind: "bool", shorthand: "h", usage }));
  }

  /** All flags this command understands. */
  get flags(): FlagSet {
    return this.localFlags.add(this.#inherited());
  }

  get localFlags(): FlagSet {
    return new FlagSet().add(this.#unshared).add(this.#shared);
  }

  get inheritedFlags(): FlagSet {
    const local = this.localFlags;
    return new FlagSet().add(
      this.#inherited().filter((flag) => local.get(flag.name) === undefined),
    );
  }

  /** True if a flag is set that no subcommand takes. Completion then offers no subcommands. */
  get hasOwnFlagChanged(): boolean {
    return this.#unshared.some((flag) => flag.isChanged);
  }

  #inherited(): Flag[] {
    if (this.parent === undefined || this.spec.inheritsFlags === false) return [];
    return [...this.parent.#shared, ...this.parent.#inherited()];
  }
}
