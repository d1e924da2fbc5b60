// What becomes of an option that a call does not have, but another call, etcd's API or a well-known client
// has. It is refused where ignoring it would write or delete more than was asked, miss events, or drop a
// protection. Where it could matter otherwise, it causes one warning. Programs share objects between
// calls, so all other names are ignored.

/** The calls whose options matter alike. */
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
  /** True if `false` asks for something too. */
  readonly countsFalse?: true;
}

const anyOf = (names: string): RegExp => new RegExp(`^(?:${names.replaceAll(" ", "|")})$`);

const guards: Meaning = {
  names: anyOf("prevvalue previndex prevrevision compare"),
  advice: "use ifAbsent, ifPresent or ifUnchanged of put, or a condition of txn",
  on: { write: "refuse", delete: "refuse", lease: "warn" },
};

const onReads = { read: "warn", watch: "warn", history: "warn", follow: "warn" } as const;
const ofOneKey =
  (verdict: Verdict) =>
  ({ range }: Given): Verdict =>
    range === undefined ? verdict : "ignore";

/** Refuses a file or setting that would have turned TLS on, or made it stricter. */
const unlessInTls =
  (...counterparts: string[]) =>
  ({ options }: Given): Verdict => {
    const tls = options["tls"] as Fields | undefined;
    if (tls && (counterparts.length === 0 || counterparts.some((one) => tls[one] !== undefined)))
      return "ignore";
    const endpoints = String(options["endpoints"]).split(",");
    // These endpoints use no TLS in any case, or always.
    const fixed = counterparts.length === 0 ? /^\s*(https?|unixs?):/ : /^\s*(http|unix):/;
    return endpoints.every((endpoint) => fixed.test(endpoint)) ? "warn" : "refuse";
  };

const tlsAdvice = "TLS is set by tls: { caFile, certFile, keyFile, serverName }";
const rangeAdvice = "give { prefix } or { from, to } in place of the key";

const meanings: readonly Meaning[] = [
  guards,
  { ...guards, names: anyOf("prevexist"), countsFalse: true },
  {
    names: anyOf("ignorevalue dryrun"),
    advice: "the call would write",
    on: { write: "refuse", delete: ({ name }) => (/dry/i.test(name) ? "refuse" : "ignore") },
  },
  {
    names: anyOf("(modified|created)(from|to) (min|max)(mod|create)rev(ision)?"),
    advice: "only list filters, by modifiedFrom, modifiedTo, createdFrom and createdTo",
    on: { ...onReads, delete: "refuse" },
  },
  {
    names: anyOf("limit"),
    advice: "only list has a limit",
    on: {
      ...onReads,
      // One key is within any limit, and etcd's count is that of the whole range.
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
      // A text may be the program's own setting.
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
      // A number or a date is the program's own, because it cannot be a key.
      delete: ({ range, value }) =>
        range === undefined || typeof value === "number" || value instanceof Date
          ? "warn"
          : "refuse",
    },
  },
  {
    names: anyOf("(start|from)rev(ision)? waitindex"),
    advice: "watch and history begin at the option revision",
    on: { ...onReads, watch: "refuse" },
  },
  {
    names: anyOf("rev(ision)?"),
    advice: "it reads no past state, and compares no revision",
    on: { follow: "warn", write: "warn", delete: "warn" },
  },
  {
    names: anyOf("lease ttl(seconds)? keeplease ignorelease keepalive"),
    advice: "the keys may end at another time than you expect",
    on: { write: ofLifetime, lease: ofLifetime },
    countsFalse: true,
  },
  {
    names: anyOf("countonly sort sortorder sorttarget only filters"),
    advice: "it returns or removes everything, in the usual order",
    on: {
      ...onReads,
      read: ({ name }) => (name === "sort" ? "ignore" : "warn"),
      delete: ({ name }) => (/^count/i.test(name) ? "warn" : "ignore"),
    },
  },
  {
    names: anyOf("previous prevkv"),
    advice: "it returns no previous pairs",
    on: { follow: "warn", write: "warn" },
  },
  { names: anyOf("progressnotify"), advice: "it reports only events", on: { watch: "warn" } },
  {
    names: anyOf("signal endpoint"),
    advice: "it is not limited by that",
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
    advice: "use username and password, and the method namespace",
    on: { connect: "warn" },
  },
  { names: anyOf("nopassword"), advice: "leave the password out", on: { other: "warn" } },
];

/** Keys are kept alive by default, and have no lease by default. Only the opposite matters. */
function ofLifetime({ name, value }: Given): Verdict {
  if (!/^keepalive$/i.test(name)) return value === false ? "ignore" : "warn";
  return value === false ? "warn" : "ignore";
}

const warningsMax = 1000;
const warned = new Set<string>();

/** Throws a TypeError, warns, or does nothing. */
export function checkForeignOption(call: string, given: Given): void {
  const { name, value, range } = given;
  // One object may be both the range and the options.
  if (value === null || range?.[name] === value) return;
  const plain = name.toLowerCase().replaceAll(/[_-]/g, "");
  const meaning = /^if[A-Z_-]/.test(name)
    ? guards
    : meanings.find(({ names }) => names.test(plain));
  if (meaning === undefined || (value === false && meaning.countsFalse !== true)) return;
  // In etcd's API, 0 turns an option off. A guard compares with it.
  if (value === 0 && meaning !== guards) return;
  const rule = meaning.on[kinds[call] ?? "other"] ?? "ignore";
  const verdict = typeof rule === "function" ? rule(given) : rule;
  if (verdict === "refuse") throw new TypeError(`${call} has no option ${name}: ${meaning.advice}`);
  if (verdict === "warn") warnOnce(`${call} ignores the option ${name}: ${meaning.advice}`);
}

export function warnOnce(text: string): void {
  if (warned.has(text) || warned.size >= warningsMax) return;
  warned.add(text);
  process.emitWarning(text, { code: "QUORATE_IGNORED_OPTION" });
}
