// The nodes and messages of one episode, driven by the same command lines as the Go side.
import { bytesFromLatin1, crc32c, InvariantError } from "../../../src/base/index.ts";
import { type Config, MemoryStorage, type Message, noLimit } from "../../../src/core/raft/index.ts";
import { refusalText, statusText } from "./canonical.ts";
import { DiffNode } from "./diff-node.ts";
import { sharedRandom } from "./shared-random.ts";

export class DiffCluster {
  readonly nodes = new Map<bigint, DiffNode>();
  /** In flight, by number, oldest first. */
  readonly messages = new Map<number, Message>();
  /** The kinds of events that the nodes reported, each with its outcome or reason. */
  readonly events = new Set<string>();
  readonly #storages = new Map<bigint, MemoryStorage>();
  #next = 0;
  #random = sharedRandom(0);
  readonly #send = (messages: readonly Message[]): void => {
    for (const message of messages) this.messages.set(this.#next++, message);
  };

  /** Runs one command. A failed assertion gives "panic", as on the Go side. */
  run(line: string): string {
    const [command = "", target = "", ...words] = line.split(" ");
    try {
      return this.#run(command, target, words);
    } catch (error) {
      if (error instanceof InvariantError) return "panic";
      throw error;
    }
  }

  #run(command: string, target: string, words: readonly string[]): string {
    switch (command) {
      case "reset":
        this.#random = sharedRandom(Number(target));
        return "reset";
      case "drop":
        this.messages.delete(Number(target));
        return "";
      case "deliver":
      case "redeliver": {
        const message = this.messages.get(Number(target))!;
        if (command === "deliver") this.messages.delete(Number(target));
        const node = this.nodes.get(message.to)!;
        return refusalText(node.raw.step(message)) + statusText(node.raw, node.storage);
      }
      case "node":
        return this.#start(BigInt(target), new Map(words.map(splitOption)));
      default: {
        const node = this.nodes.get(BigInt(target))!;
        const text = node.do(this.#send, command, words);
        return text + statusText(node.raw, node.storage);
      }
    }
  }

  /** Starts a node on its storage, which survives restarts. */
  #start(id: bigint, options: ReadonlyMap<string, string>): string {
    let storage = this.#storages.get(id);
    if (storage === undefined) this.#storages.set(id, (storage = new MemoryStorage()));
    const index = Number(options.get("index") ?? 0);
    if (index > 0) fillStorage(storage, index, options);
    const observer: Config["observer"] = (event) => {
      const detail = "outcome" in event ? event.outcome : "reason" in event ? event.reason : "";
      this.events.add(detail === "" ? event.kind : `${event.kind}: ${detail}`);
    };
    const config = { ...configOf(id, options), random: this.#random, observer };
    const node = new DiffNode(config, storage);
    this.nodes.set(id, node);
    return statusText(node.raw, storage);
  }
}

const splitOption = (word: string): [string, string] => {
  const [key = "", value = ""] = word.split("=");
  return [key, value];
};

function fillStorage(
  storage: MemoryStorage,
  index: number,
  options: ReadonlyMap<string, string>,
): void {
  const list = (key: string): bigint[] =>
    (options.get(key) ?? "0")
      .split(",")
      .map(BigInt)
      .filter((id) => id !== 0n);
  const confState = {
    voters: list("voters"),
    learners: list("learners"),
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  storage.applySnapshot({ data: new Uint8Array(4), metadata: { confState, index, term: 1 } });
  storage.setHardState({ term: 1, vote: 0n, commit: index });
}

function configOf(
  id: bigint,
  options: ReadonlyMap<string, string>,
): Omit<Config, "storage" | "applied" | "random"> {
  const number = (key: string): number => Number(options.get(key) ?? 0);
  const size = (key: string): number => (options.get(key) === "none" ? noLimit : number(key));
  return {
    id,
    electionTicks: number("election"),
    heartbeatTicks: number("heartbeat"),
    asyncStorageWrites: number("async") === 1,
    messageSizeMax: size("message"),
    committedSizeMaxPerReady: size("committed"),
    uncommittedSizeMax: size("uncommitted"),
    inflightMessagesMax: number("inflight"),
    inflightBytesMax: size("inflightbytes"),
    checkQuorum: number("checkquorum") === 1,
    preVote: number("prevote") === 1,
    readOnlyOption: number("lease") === 1 ? "lease" : "safe",
    disableProposalForwarding: number("noforward") === 1,
    disableConfChangeValidation: number("novalidation") === 1,
    stepDownOnRemoval: number("stepdown") === 1,
  };
}

/** Returns the checksum that the Go side sends for a text. */
export const checksumOf = (text: string): string =>
  crc32c(0, bytesFromLatin1(text)).toString(16).padStart(8, "0");
