// Builds the requests of get, put and del. The lines of a transaction use the same flags.
import { quoteText } from "../../../base/index.ts";
import { openEnd, prefixEnd } from "../../../client/wire/index.ts";
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  SortOrder,
  SortTarget,
} from "../../../core/proto/index.ts";
import { type Call, ExitError, type FlagSet } from "../../../io/command-line/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { bytesOf } from "../../../terminal/input/index.ts";
import { hexLease } from "../input/integers.ts";

const badArguments = (message: string): ExitError => new ExitError(128, message);
const chooseOne = (a: string, b: string): ExitError =>
  badArguments(`\`--${a}\` and \`--${b}\` cannot be set at the same time, choose one`);
const tooMany = (): ExitError =>
  badArguments(
    "too many arguments, only accept one argument when `--prefix` or `--from-key` is set",
  );

export function isSerializable(flags: FlagSet): boolean {
  const consistency = flags.string("consistency");
  if (consistency !== "s" && consistency !== "l") {
    throw new ExitError(4, `unknown consistency flag ${quoteText(consistency)}`);
  }
  return consistency === "s";
}

/** An empty prefix, or an empty first key, stands for every key. */
function rangeOf({ arguments: [first = "", end], flags }: Call): Partial<DeleteRangeRequest> {
  const key = first === "" ? openEnd : bytesOf(first);
  if (flags.bool("from-key") || (flags.bool("prefix") && first === "")) {
    return { key, rangeEnd: openEnd };
  }
  if (flags.bool("prefix")) return { key, rangeEnd: prefixEnd(key) };
  return { key: bytesOf(first), ...(end !== undefined && { rangeEnd: bytesOf(end) }) };
}

export function rangeRequest(call: Call): Partial<RangeRequest> {
  const { arguments: given, flags } = call;
  if (given.length === 0) {
    throw badArguments(
      "get command needs one argument as key and an optional argument as range_end",
    );
  }
  if (flags.bool("prefix") && flags.bool("from-key")) throw chooseOne("prefix", "from-key");
  if (flags.bool("keys-only") && flags.bool("count-only"))
    throw chooseOne("keys-only", "count-only");
  const serializable = isSerializable(flags);
  if (given.length > 1 && (flags.bool("prefix") || flags.bool("from-key"))) throw tooMany();
  return {
    ...rangeOf(call),
    ...sortOf(flags),
    ...revisionsOf(flags),
    serializable,
    limit: flags.integer("limit"),
    revision: Math.max(0, flags.integer("rev")),
    keysOnly: flags.bool("keys-only"),
    countOnly: flags.bool("count-only"),
  };
}

const orders: Readonly<Record<string, number>> = {
  "": SortOrder.NONE,
  ASCEND: SortOrder.ASCEND,
  DESCEND: SortOrder.DESCEND,
};
const targets: Readonly<Record<string, number>> = {
  "": SortTarget.KEY,
  CREATE: SortTarget.CREATE,
  KEY: SortTarget.KEY,
  MODIFY: SortTarget.MOD,
  VALUE: SortTarget.VALUE,
  VERSION: SortTarget.VERSION,
};

function sortOf(flags: FlagSet): Pick<RangeRequest, "sortOrder" | "sortTarget"> {
  const read = (from: Readonly<Record<string, number>>, flag: string, name: string): number => {
    const text = flags.string(flag);
    const value = from[text.toUpperCase()];
    if (value === undefined) throw new ExitError(4, `bad sort ${name} ${text}`);
    return value;
  };
  const sortOrder = read(orders, "order", "order");
  const sortTarget = read(targets, "sort-by", "target");
  // Keys come in this order anyway. An explicit sort would make the server read them all first.
  const isNatural = sortTarget === SortTarget.KEY && sortOrder === SortOrder.ASCEND;
  return { sortTarget, sortOrder: isNatural ? SortOrder.NONE : sortOrder };
}

function revisionsOf(flags: FlagSet): Partial<RangeRequest> {
  const bounds = (kind: "create" | "mod", name: string): readonly [number, number] => {
    const least = Math.max(0, flags.integer(`min-${kind}-rev`));
    const most = Math.max(0, flags.integer(`max-${kind}-rev`));
    if (most === 0 || least <= most) return [least, most];
    throw new ExitError(4, `getMin${name}Rev(=${least}) > getMax${name}Rev(=${most})`);
  };
  const [minCreateRevision, maxCreateRevision] = bounds("create", "Create");
  const [minModRevision, maxModRevision] = bounds("mod", "Mod");
  return { minCreateRevision, maxCreateRevision, minModRevision, maxModRevision };
}

/** Reads a value that is not among the arguments. */
export type ValueSource = () => Promise<Uint8Array>;

export async function putRequest(
  { arguments: given, flags }: Call,
  valueOf: ValueSource,
): Promise<Partial<PutRequest>> {
  const [key, text] = given;
  const incomplete = "put command needs 1 argument and input from stdin or 2 arguments";
  if (key === undefined) throw badArguments(incomplete);
  const ignoreValue = flags.bool("ignore-value");
  if (ignoreValue && given.length > 1) {
    throw badArguments("put command needs only 1 argument when 'ignore-value' is set");
  }
  let value: Uint8Array = new Uint8Array(0);
  if (!ignoreValue) {
    value = text === undefined ? await valueOf() : bytesOf(text);
    if (text === undefined && value.length === 0) throw badArguments(incomplete);
  }
  return {
    key: bytesOf(key),
    value,
    lease: hexLease(flags.string("lease"), "bad lease ID"),
    prevKv: flags.bool("prev-kv"),
    ignoreValue,
    ignoreLease: flags.bool("ignore-lease"),
  };
}

const warningMs = 2000;

export async function deleteRequest(call: Call): Promise<Partial<DeleteRangeRequest>> {
  const { arguments: given, flags, err } = call;
  if (given.length === 0 || given.length > 2) {
    throw badArguments(
      "del command needs one argument as key and an optional argument as range_end",
    );
  }
  if (flags.bool("prefix") && flags.bool("from-key")) throw chooseOne("prefix", "from-key");
  const [first = "", end] = given;
  if (end !== undefined) {
    if (flags.bool("prefix") || flags.bool("from-key")) throw tooMany();
    if (!flags.bool("range")) {
      err(
        `Warning: Keys between ${quoteText(first)} and ${quoteText(end)} will be deleted. ` +
          "Please interrupt the command within next 2 seconds to cancel. " +
          "You can provide `--range` flag to avoid the delay.\n",
      );
      await pause(warningMs);
    }
  }
  return { ...rangeOf(call), prevKv: flags.bool("prev-kv") };
}
