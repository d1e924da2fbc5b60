// Decides what to do with a foreign option: one that this call does not have, but that another
// call, etcd's API or a well-known client has.
//
// The option is rejected if ignoring it would write or delete more than intended, miss events, or
// drop a protection. If it could matter in some other way, it causes one warning. All other names
// are ignored, because programs share one options object between calls.

/** A group of calls for which foreign options have the same consequences. */
type Kind =
  | "write"
  | "delete"
  | "read"
  | "watch"
  | "history"
  | "follow"
  | "lease"
  | "connect"
  | "tls"
  | "part"
  | "other";

const kinds: Readonly<Record<string, Kind>> = {
  put: "write",
  update: "write",
  "op.put": "write",
  "draft.put": "write",
  commit: "write",
  transact: "write",
  register: "write",
  delete: "delete",
  "op.delete": "delete",
  "draft.delete": "delete",
  get: "read",
  list: "read",
  count: "read",
  "op.list": "read",
  watch: "watch",
  history: "history",
  view: "follow",
  until: "follow",
  changes: "follow",
  observe: "follow",
  lease: "lease",
  lock: "lease",
  tryLock: "lease",
  run: "lease",
  connect: "connect",
  tls: "tls",
  sort: "part",
  keepalive: "part",
};

type Fields = Readonly<Record<string, unknown>>;

export interface Given {
  readonly name: string;
  readonly value: unknown;
  readonly options: Fields;
  /** The call's range, if it has one instead of a key. */
  readonly range: Fields | undefined;
}

type Verdict = "refuse" | "warn" | "ignore";

interface Meaning {
  /** In lower case, without separators. */
  readonly names: RegExp;
  readonly advice: string;
  readonly on: Partial<Record<Kind, Verdict | ((given: Given) => Verdict)>>;
  /** True if the value `false` is a request in itself, rather than the same as omitting the option. */
  readonly countsFalse?: true;
  /** The same for 0. In etcd's API it usually turns an option off, but a guard compares against it. */
  readonly countsZero?: true;
}

const anyOf = (names: string): RegExp => new RegExp(`^(?:${names.replaceAll(" ", "|")})$`);

const guards: Meaning = {
  names: anyOf("prevvalue previndex prevrevision compare"),
  advice: "use put's ifAbsent, ifPresent or ifUnchanged option, or a txn condition",
  on: { write: "refuse", delete: "refuse", lease: "warn" },
  countsZero: true,
};

const onReads = { read: "warn", watch: "warn", history: "warn", follow: "warn" } as const;
const ofOneKey =
  (verdict: Verdict) =>
  ({ range }: Given): Verdict =>
    range === undefined ? verdict : "ignore";

/**
 * Rejects a top-level file or setting that would have turned TLS on or made it stricter, unless
 * `tls` already has its counterpart.
 */
const unlessInTls =
  (...counterparts: string[]) =>
  ({ options }: Given): Verdict => {
    const tls = options["tls"] as Fields | undefined;
    if (tls && (counterparts.length === 0 || counterparts.some((one) => tls[one] !== undefined)))
      return "ignore";
    const endpoints = String(options["endpoints"]).split(",");
    // For these schemes, the option cannot change whether TLS is used.
    const fixed = counterparts.length === 0 ? /^\s*(https?|unixs?):/ : /^\s*(http|unix):/;
    return endpoints.every((endpoint) => fixed.test(endpoint)) ? "warn" : "refuse";
  };

const tlsAdvice = "configure TLS with tls: { caFile, certFile, keyFile, serverName }";
const rangeAdvice = "pass { prefix } or { from, to } instead of the key";

const meanings: readonly Meaning[] = [
  guards,
  { ...guards, names: anyOf("prevexist"), countsFalse: true },
  { ...guards, names: anyOf("nx xx"), on: { write: "refuse" } },
  {
    ...guards,
    names: anyOf("overwrite"),
    on: { write: ({ value }) => (value === false ? "refuse" : "ignore") },
    countsFalse: true,
  },
  {
    ...guards,
    names: anyOf("modrev(ision)?"),
    on: { write: unlessStored, delete: unlessStored },
  },
  {
    names: anyOf("ignorevalue dryrun"),
    advice: "the write would still be performed",
    on: { write: "refuse", delete: ({ name }) => (/dry/i.test(name) ? "refuse" : "ignore") },
  },
  {
    names: anyOf("(modified|created)(from|to) (min|max)(mod|create)rev(ision)?"),
    advice: "only list supports filters: modifiedFrom, modifiedTo, createdFrom and createdTo",
    on: { ...onReads, delete: "refuse" },
  },
  {
    names: anyOf("limit"),
    advice: "only list supports a limit",
    on: {
      ...onReads,
      // A single key is within any limit, and etcd's count ignores the limit anyway.
      read: "ignore",
      delete: ({ range }) => (range === undefined ? "ignore" : "refuse"),
    },
  },
  {
    names: anyOf("prefix recursive fromkey"),
    advice: rangeAdvice,
    on: {
      read: ofOneKey("warn"),
      delete: ofOneKey("warn"),
      // A string is likely to be a setting of the program's own, so it only causes a warning.
      watch: (given) => ofOneKey(given.value === true ? "refuse" : "warn")(given),
      history: (given) => ofOneKey(given.value === true ? "refuse" : "warn")(given),
      connect: "warn",
      other: "warn",
    },
  },
  {
    names: anyOf("rangeend"),
    advice: rangeAdvice,
    on: {
      ...onReads,
      watch: "refuse",
      history: "refuse",
      delete: ({ range }) => (range === undefined ? "warn" : "refuse"),
      other: "warn",
    },
  },
  {
    names: anyOf("from to"),
    advice: rangeAdvice,
    on: {
      ...onReads,
      // A number or a date cannot be a key, so it must be a field of the program's own.
      delete: ({ range, value }) =>
        range === undefined || typeof value === "number" || value instanceof Date
          ? "warn"
          : "refuse",
    },
  },
  {
    names: anyOf("(start|from)rev(ision)? waitindex"),
    advice: "use the revision option to set where watch and history start",
    on: { ...onReads, watch: "refuse" },
  },
  {
    names: anyOf("rev(ision)?"),
    advice: "this method does not read or compare earlier revisions",
    on: { follow: "warn", write: "warn", delete: "warn" },
  },
  {
    names: anyOf("since"),
    advice: "use the revision option to set where the watch starts",
    on: { watch: "warn" },
  },
  {
    names: anyOf("lease ttl(seconds)? keeplease ignorelease keepalive"),
    advice: "the keys may not expire when you expect",
    on: { write: ofLifetime, lease: ofLifetime },
    countsFalse: true,
  },
  {
    names: anyOf("countonly sort sortorder sorttarget only filters"),
    advice: "this method returns or deletes all matching keys, in the default order",
    on: {
      ...onReads,
      read: ({ name }) => (name === "sort" ? "ignore" : "warn"),
      delete: ({ name }) => (/^count/i.test(name) ? "warn" : "ignore"),
    },
  },
  {
    names: anyOf("previous prevkv"),
    advice: "this method does not return previous key-value pairs",
    on: { follow: "warn", write: "warn" },
  },
  { names: anyOf("progressnotify"), advice: "a watch reports only events", on: { watch: "warn" } },
  {
    names: anyOf("signal endpoint"),
    advice: "the option has no effect on this method",
    on: { watch: "warn", follow: "warn", lease: "warn", connect: "warn" },
  },
  {
    names: anyOf("ca cafile cacert trustedcafile rootcertificate"),
    advice: tlsAdvice,
    on: {
      connect: unlessInTls("ca", "caFile"),
      tls: ({ options }) =>
        (options["ca"] ?? options["caFile"]) === undefined ? "refuse" : "warn",
    },
  },
  {
    names: anyOf("cert certfile keyfile certchain privatekey pfx"),
    advice: tlsAdvice,
    on: { connect: unlessInTls("cert", "certFile"), tls: "warn" },
  },
  { names: anyOf("ssl secure"), advice: tlsAdvice, on: { connect: unlessInTls() } },
  { names: anyOf("crl crlfile checkserveridentity"), advice: tlsAdvice, on: { tls: "refuse" } },
  {
    names: anyOf("servername insecureskip(tls)?verify rejectunauthorized minversion ciphers"),
    advice: tlsAdvice,
    on: { connect: "warn", tls: "warn" },
  },
  {
    names: anyOf("auth namespace"),
    advice: "use the username and password options, and the namespace() method",
    on: { connect: "warn" },
  },
  { names: anyOf("nopassword"), advice: "omit the password instead", on: { other: "warn" } },
];

/**
 * Warns only about a value that differs from the defaults: leases are kept alive, and keys have no
 * lease.
 */
function ofLifetime({ name, value }: Given): Verdict {
  if (!/^keepalive$/i.test(name)) return value === false ? "ignore" : "warn";
  return value === false ? "warn" : "ignore";
}

/**
 * A pair or an event may be passed as the options, for its lease. Its modRevision is then not a
 * guard.
 */
function unlessStored({ options }: Given): Verdict {
  return "key" in options || "createRevision" in options ? "ignore" : "refuse";
}

const warningsMax = 1000;
const warned = new Set<string>();

const rangeFields: ReadonlySet<string> = new Set(["prefix", "from", "to"]);

/** Throws a TypeError, warns or does nothing, depending on what ignoring the option would risk. */
export function checkForeignOption(call: string, given: Given): void {
  const { name, value, range } = given;
  // One object may be both the range and the options.
  if (rangeFields.has(name) && range?.[name] === value) return;
  const [verdict, advice] = judge(call, given);
  if (verdict === "refuse") throw new TypeError(`${call} has no option ${name}: ${advice}`);
  if (verdict === "warn") warnOnce(`${call} ignores the option ${name}: ${advice}`);
}

/**
 * Like `checkForeignOption`, for extra fields in a range, which no call reads. `own` contains the
 * names of the call's options. A field that is also in `options` is checked there instead.
 */
export function checkRangeFields(
  call: string,
  range: Fields,
  { own, options }: { readonly own: object; readonly options: Fields },
): void {
  for (const [name, value] of Object.entries(range)) {
    if (rangeFields.has(name) || value === undefined) continue;
    const isOwn = Object.hasOwn(own, name);
    if (isOwn ? options[name] !== undefined : options[name] === value) continue;
    let [verdict, advice] = judge(call, { name, value, options: range, range });
    if (isOwn && verdict !== "refuse") {
      if (!value) continue;
      verdict = call === "watch" && name === "revision" ? "refuse" : "warn";
      advice = "pass options as a separate object after the range";
    }
    if (verdict === "refuse")
      throw new TypeError(`${call} has no option ${name} in its range: ${advice}`);
    if (verdict === "warn") warnOnce(`${call} ignores ${name} in its range: ${advice}`);
  }
}

function judge(call: string, given: Given): [Verdict, advice: string] {
  const { name, value } = given;
  const plain = name.toLowerCase().replaceAll(/[_-]/g, "");
  const meaning = /^if[A-Z_-]/.test(name)
    ? guards
    : meanings.find(({ names }) => names.test(plain));
  if (meaning === undefined || value === null) return ["ignore", ""];
  if (value === false && meaning.countsFalse !== true) return ["ignore", ""];
  if (value === 0 && meaning.countsZero !== true) return ["ignore", ""];
  const rule = meaning.on[kinds[call] ?? "other"] ?? "ignore";
  return [typeof rule === "function" ? rule(given) : rule, meaning.advice];
}

export function warnOnce(text: string): void {
  if (warned.has(text) || warned.size >= warningsMax) return;
  warned.add(text);
  process.emitWarning(text, { code: "QUORATE_IGNORED_OPTION" });
}
