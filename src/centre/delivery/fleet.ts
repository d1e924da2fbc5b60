// Reads the statuses, selects those that a question is about, and reads what the judge must compare them with.
import { hasPrefix, id64Hex } from "../../base/index.ts";
import { type Etcd, isPermissionDenied, type Pair } from "../../client/index.ts";
import { type FoundCanary, readCanary } from "../../client/settings/index.ts";
import {
  type Attempt,
  attemptsIn,
  type EnvironmentName,
  holdsCanary,
  layerKeysMax,
  parseAttempt,
  parseCanaryFailure,
  type Process,
  processesOf,
  readsPatch,
  replacedAmong,
  reportsPrefix,
  statusesPrefixOf,
  type StoredCanaryFailure,
  type UnknownProcess,
} from "../../settings/index.ts";
import { type Application, readApplications } from "../applications/index.ts";
import { mayHideKeys, type Permissions, readableParts } from "../permissions/index.ts";
import { judge, lingeringAmong, type Question, type Selected } from "./judge.ts";
import {
  environmentsOf,
  environmentsReadBy,
  findHashed,
  isSameEnvironment,
  type KnownEnvironment,
  type PrefixKeys,
  slotOfProcess,
} from "./members.ts";
import { type Changes, type Facts, isPickedBy, type Member, redefinedBy } from "./states.ts";
import type { MachineRow, Verdict } from "./verdict.ts";

/** Each process has two keys. */
const statusKeysMax = 50_000;
const statusBytesMax = 128 * 1024 * 1024;
/** These limit the work for one fleet. What is not read is unknown. */
const comparedKeysMax = 1_000_000;
const canariesMax = 1000;
const parallelReads = 32;

export interface FleetOptions {
  /** Undefined if the user may read every key, or the roles are not known. */
  readonly permissions?: Permissions | undefined;
  /** They are read unless they are given. */
  readonly applications?: readonly Application[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

function unlessDenied(error: unknown): undefined {
  if (!isPermissionDenied(error)) throw error;
  return undefined;
}

async function readStatuses(etcd: Etcd, { permissions, signal }: FleetOptions) {
  const all = { prefix: reportsPrefix };
  const read = { pairs: [] as Pair[], revision: 0, mayBeMore: mayHideKeys(all, permissions) };
  let bytes = 0;
  try {
    for (const range of readableParts(all, permissions)) {
      const options = { signal, revision: read.revision || undefined };
      for await (const { pairs, revision } of etcd.list(range, options).pages()) {
        read.revision = revision;
        for (const pair of pairs) bytes += pair.bytes.length;
        read.pairs.push(...pairs);
        if (read.pairs.length > statusKeysMax || bytes > statusBytesMax)
          return { ...read, mayBeMore: true };
      }
    }
    return read;
  } catch (error) {
    unlessDenied(error);
    return { ...read, mayBeMore: true };
  }
}

const hasChangeIn = (prefixes: readonly string[], changes: Changes): boolean =>
  readsPatch({ prefixes, keyHashes: [] }, changes);

/** The statuses at one revision. The keys are read afterwards, so a machine can only look older than it is. */
export class Fleet {
  /** 0 if the user may read no status. */
  readonly revision: number;
  readonly mayBeMore: boolean;
  readonly cluster: string;
  readonly canaryFailures: readonly StoredCanaryFailure[];
  readonly #etcd: Etcd;
  readonly #options: FleetOptions;
  readonly #processes: readonly Process[];
  readonly #replaced: ReadonlySet<string>;
  readonly #unknown: readonly UnknownProcess[];
  readonly #environments: readonly KnownEnvironment[];
  readonly #memberships = new Map<string, readonly KnownEnvironment[]>();
  readonly #attempts: ReadonlyMap<number, Attempt | undefined>;
  readonly #tried = new Set<string>();
  readonly #prefixes = new Map<string, PrefixKeys>();
  readonly #canaries = new Map<string, FoundCanary>();
  #keysLeft = comparedKeysMax;

  private constructor(
    etcd: Etcd,
    options: FleetOptions & { readonly applications: readonly Application[] },
    read: Awaited<ReturnType<typeof readStatuses>> & { readonly cluster: string },
  ) {
    const { processes, unknown } = processesOf(read.pairs);
    this.#etcd = etcd;
    this.#options = options;
    this.#processes = processes;
    this.#replaced = new Set([...replacedAmong(processes)].map(({ key }) => key));
    this.#unknown = unknown;
    const attempts = read.pairs.filter(({ key }) => key.includes(attemptsIn("/")));
    this.#attempts = new Map(attempts.map((each) => [each.modRevision, parseAttempt(each.bytes)]));
    this.canaryFailures = read.pairs.flatMap((pair) => parseCanaryFailure(pair) ?? []);
    this.#environments = options.applications.flatMap(environmentsOf);
    this.revision = read.revision;
    this.mayBeMore = read.mayBeMore;
    this.cluster = read.cluster;
  }

  static async read(etcd: Etcd, options: FleetOptions = {}): Promise<Fleet> {
    const { permissions, signal } = options;
    const read = await readStatuses(etcd, options);
    const cluster = id64Hex(await etcd.cluster.id({ signal }));
    const applications =
      options.applications ?? (await readApplications(etcd, { permissions, signal })).applications;
    return new Fleet(etcd, { ...options, applications }, { ...read, cluster });
  }

  async judge(question: Question): Promise<Verdict> {
    const selected = await this.select(question);
    return judge(question, selected, await this.#factsFor(selected.members));
  }

  /** The machines that may still have a canary that has ended, and that read something in or above `target`. */
  async lingering(target: Uint8Array = new Uint8Array()): Promise<MachineRow[]> {
    const overlaps = (prefix: string): boolean =>
      hasPrefix(Buffer.from(prefix), target) || hasPrefix(target, Buffer.from(prefix));
    const readers = this.#processes.filter(
      ({ status }) => status.keyHashes.length > 0 || status.prefixes.some(overlaps),
    );
    await this.#readCanaries(readers);
    return lingeringAmong(readers, this.#replaced, this.#facts);
  }

  async select(question: Question): Promise<Selected> {
    const changes = question.kind === "current" ? undefined : question.changes;
    const named = question.kind === "canary" ? undefined : question.environment;
    const concerned = this.#environments.filter((each) =>
      named ? isSameEnvironment(each, named) : hasChangeIn(each.prefixes, changes ?? []),
    );
    if (this.#processes.some(({ status }) => status.keyHashes.length > 0))
      await this.#readPrefixes(concerned.flatMap(({ prefixes }) => prefixes));
    const redefined = redefinedBy(question.kind === "change" ? (changes ?? []) : []);
    const reads = new Map<string, boolean>();
    const readsChanges = ({
      prefixes,
      keyHashes,
    }: NonNullable<UnknownProcess["sources"]>): boolean => {
      const id = JSON.stringify([prefixes, keyHashes]);
      if (!reads.has(id)) reads.set(id, readsPatch({ prefixes, keyHashes }, changes ?? []));
      return reads.get(id)!;
    };
    // Only a machine that was started with --app reads the definition.
    const followed = named
      ? concerned
      : this.#environments.filter((each) => concerned.includes(each) || redefined.has(each.app));
    const isSelected = (member: Member): boolean => {
      const { status, environment, environments } = member;
      if (
        question.kind === "canary" &&
        (slotOfProcess(member) !== question.slot || !isPickedBy(question.pointer, member))
      )
        return false;
      if (named)
        return environment ? isSameEnvironment(environment, named) : environments.length > 0;
      if (environment && redefined.has(environment.app) && environments.length > 0) return true;
      return readsChanges(status) || (status.keyHashes.length === 0 && environments.length > 0);
    };
    const members = this.#processes
      .map((process) => ({
        ...process,
        environments: this.#environmentsOf(process, process.environment ? followed : concerned),
      }))
      .filter(isSelected);
    const folders: readonly EnvironmentName[] = named ? [named] : followed;
    const unknown = this.#unknown.filter(({ key, sources }) => {
      if (key.startsWith(`${reportsPrefix}+`))
        return folders.some((each) => key.startsWith(statusesPrefixOf(each)));
      if (sources === undefined || (!named && readsChanges(sources))) return true;
      return concerned.some(
        (each) => this.#readsOwnKeys(sources, each) || (named && sources.keyHashes.length > 0),
      );
    });
    return { members, replaced: this.#replaced, unknown, mayBeMore: this.mayBeMore };
  }

  #readsOwnKeys(
    sources: NonNullable<UnknownProcess["sources"]>,
    { own }: KnownEnvironment,
  ): boolean {
    return own.some((prefix) => {
      const listing = this.#prefixes.get(prefix);
      const isListed = (hash: string): boolean => !!listing && !!findHashed(hash, prefix, listing);
      return sources.prefixes.includes(prefix) || sources.keyHashes.some(isListed);
    });
  }

  #environmentsOf(process: Process, concerned: readonly KnownEnvironment[]): KnownEnvironment[] {
    const { environment, status } = process;
    if (environment) return concerned.filter((each) => isSameEnvironment(each, environment));
    if (status.keyHashes.length > 0)
      return concerned.filter((each) => this.#readsOwnKeys(status, each));
    const id = JSON.stringify([status.prefixes, status.separator]);
    if (!this.#memberships.has(id))
      this.#memberships.set(id, environmentsReadBy(status, this.#environments));
    return concerned.filter((each) => this.#memberships.get(id)!.includes(each));
  }

  get #facts(): Facts {
    return {
      cluster: this.cluster,
      prefixes: this.#prefixes,
      canaries: this.#canaries,
      attempts: this.#attempts,
    };
  }

  async #factsFor(members: readonly Member[]): Promise<Facts> {
    await this.#readPrefixes(members.flatMap(({ status }) => status.prefixes));
    await this.#readCanaries(members);
    return this.#facts;
  }

  async #readCanaries(processes: readonly Process[]): Promise<void> {
    const { signal } = this.#options;
    for (const slot of new Set(processes.filter(holdsCanary).map(slotOfProcess))) {
      if (slot === undefined || this.#canaries.has(slot) || this.#canaries.size >= canariesMax)
        continue;
      this.#canaries.set(slot, await readCanary(this.#etcd, slot, { signal }));
    }
  }

  async #readPrefixes(prefixes: readonly string[]): Promise<void> {
    const waiting = [...new Set(prefixes)].filter((prefix) => !this.#tried.has(prefix));
    for (const prefix of waiting) this.#tried.add(prefix);
    for (let at = 0; at < waiting.length; at += parallelReads) {
      const reads = waiting
        .slice(at, at + parallelReads)
        .map((prefix) => this.#readPrefix(prefix).catch(unlessDenied));
      await Promise.all(reads);
    }
  }

  async #readPrefix(prefix: string): Promise<void> {
    const { permissions, signal } = this.#options;
    if (this.#keysLeft <= 0 || mayHideKeys({ prefix }, permissions)) return;
    const listing = {
      keys: [] as PrefixKeys["keys"][number][],
      modRevisionMax: 0,
      createRevisionMax: 0,
    };
    for await (const pair of this.#etcd.list({ prefix }, { keysOnly: true, signal })) {
      const { keyBytes: key, modRevision, createRevision } = pair;
      if (listing.keys.push({ key, modRevision }) > layerKeysMax || --this.#keysLeft < 0) return;
      listing.modRevisionMax = Math.max(listing.modRevisionMax, modRevision);
      listing.createRevisionMax = Math.max(listing.createRevisionMax, createRevision);
    }
    this.#prefixes.set(prefix, listing);
  }
}
