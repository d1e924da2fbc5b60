// make-mirror: copies the keys below a prefix to another cluster, and then follows each change.
import { methods, openEnd, prefixEnd } from "../../../client/wire/index.ts";
import { errors } from "../../../core/errors/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  EventType,
  makeDeleteRangeRequest,
  makePutRequest,
  type RequestOp,
} from "../../../core/proto/index.ts";
import { type Call, ExitError, onlyArgument } from "../../../io/command-line/index.ts";
import { type Client, clientFor } from "../cluster/client.ts";
import {
  pause,
  readSettings,
  type Settings,
  userAndPassword,
  validEndpoints,
} from "../../../terminal/connection/index.ts";
import { CommandWatch } from "../cluster/watch.ts";
import { bytesOf } from "../../../terminal/input/index.ts";

const pageKeys = 1000;
const putsAtOnce = 64;
const reportMs = 30_000;

export async function makeMirror(call: Call): Promise<void> {
  const destination = onlyArgument(call, "make-mirror takes one destination argument");
  const { flags } = call;
  if (flags.bool("no-dest-prefix") && flags.string("dest-prefix") !== "") {
    throw new ExitError(
      128,
      "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one",
    );
  }
  // The destination's password is prompted for before the source's.
  const login = await userAndPassword(call, flags.string("dest-user"), {
    given: flags.string("dest-password"),
    prompt: "Destination Password: ",
  });
  const settings = await readSettings(call);
  const endpoints = validEndpoints(call, [destination]);
  const targetSettings = { ...settings, endpoints, login, tls: targetTls(call) };
  using target = await clientFor(call, targetSettings);
  using source = await clientFor(call, settings);
  // Go's etcdctl ignores a failed write, so a full disk does not stop the mirror.
  call.treatOutputAsLog?.({ exitsOnClosedPipe: true });
  const mirror = new Mirror(source, target);
  const ended = new AbortController();
  const report = async (): Promise<void> => {
    for (;;) {
      await pause(reportMs, ended.signal);
      if (ended.signal.aborted) return;
      call.out(`${mirror.total}\n`);
    }
  };
  try {
    await Promise.race([mirror.run(), report()]);
  } finally {
    ended.abort();
  }
}

function targetTls({ flags }: Call): Settings["tls"] {
  const files = {
    cert: flags.string("dest-cert"),
    key: flags.string("dest-key"),
    cacert: flags.string("dest-cacert"),
  };
  const isAsked = Object.values(files).some((file) => file !== "");
  if (!isAsked && flags.bool("dest-insecure-transport")) return undefined;
  return { ...files, serverName: "", skipsVerification: false };
}

class Mirror {
  /** The number of mirrored changes. */
  total = 0;
  readonly #source: Client;
  readonly #target: Client;
  readonly #prefix: Uint8Array;
  readonly #targetPrefix: Uint8Array;
  readonly #opsMax: number;

  constructor(source: Client, target: Client) {
    const { flags } = source.call;
    this.#source = source;
    this.#target = target;
    const prefix = flags.string("prefix");
    this.#prefix = bytesOf(prefix);
    this.#targetPrefix = bytesOf(
      flags.bool("no-dest-prefix") ? "" : flags.string("dest-prefix") || prefix,
    );
    this.#opsMax = Math.max(1, flags.integer("max-txn-ops"));
  }

  /** Runs until an error occurs. */
  async run(): Promise<never> {
    // With `--rev`, the destination is assumed to have all earlier changes.
    const given = this.#source.call.flags.integer("rev") - 1;
    const copied = given > 0 ? given : await this.#copyAll();
    const request = { ...this.#range, startRevision: copied + 1 };
    for await (const update of new CommandWatch(this.#source, request).updates()) {
      if (update.compactRevision !== 0) throw new ExitError(1, errors.compacted().message);
      if (update.canceled) throw new ExitError(1, update.cancelReason);
      await this.#apply(update.events);
    }
    throw new ExitError(1, "<nil>");
  }

  get #range(): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } {
    return this.#prefix.length === 0
      ? { key: openEnd, rangeEnd: openEnd }
      : { key: this.#prefix, rangeEnd: prefixEnd(this.#prefix) };
  }

  /** Copies all pages at one revision, and returns that revision. */
  async #copyAll(): Promise<number> {
    let { key } = this.#range;
    let revision = 0;
    for (;;) {
      const request = { ...this.#range, key, revision, limit: pageKeys };
      const { kvs, more, header } = await this.#source.ask(methods.range, request);
      revision ||= header?.revision ?? 0;
      const pairs = kvs.map((kv) => decodeKeyValue(kv));
      for (let at = 0; at < pairs.length; at += putsAtOnce) {
        const some = pairs.slice(at, at + putsAtOnce);
        await Promise.all(
          some.map((pair) =>
            this.#target.ask(methods.put, { key: this.#moved(pair.key), value: pair.value }),
          ),
        );
        this.total += some.length;
      }
      const last = pairs.at(-1);
      if (!more || last === undefined) return revision;
      key = Buffer.concat([last.key, openEnd]);
    }
  }

  /** Applies each revision in one transaction, unless it has more changes than a transaction may have. */
  async #apply(events: readonly Uint8Array[]): Promise<void> {
    let ops: RequestOp[] = [];
    let revision = 0;
    const flush = async (): Promise<void> => {
      if (ops.length > 0) await this.#target.ask(methods.txn, { success: ops });
      ops = [];
    };
    for (const { type, kv } of events.map((event) => decodeEvent(event))) {
      if (kv === undefined) continue;
      const pair = decodeKeyValue(kv);
      if (pair.modRevision !== revision || ops.length >= this.#opsMax) await flush();
      revision = pair.modRevision;
      const key = this.#moved(pair.key);
      ops.push({
        request:
          type === EventType.DELETE
            ? { case: "requestDeleteRange", value: makeDeleteRangeRequest({ key }) }
            : { case: "requestPut", value: makePutRequest({ key, value: pair.value }) },
      });
      this.total++;
    }
    await flush();
  }

  #moved(key: Uint8Array): Uint8Array {
    return Buffer.concat([this.#targetPrefix, key.subarray(this.#prefix.length)]);
  }
}
