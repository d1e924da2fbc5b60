// The names for which a CA may issue (RFC 5280 §4.2.1.10). As in Go, only alternative names are checked.
import { isIP } from "node:net";
import type { Certificate } from "./certificate.ts";
import { type DerValue, partsOf, tags } from "./der.ts";

const [email, dns, uri, ip] = [0x81, 0x82, 0x86, 0x87];
const kinds: ReadonlyMap<number, string> = new Map([
  [email, "email address"],
  [dns, "DNS name"],
  [uri, "URI"],
  [ip, "IP address"],
]);
/** The most comparisons between one CA's constraints and the names below it. */
const comparisonsMax = 250_000;

export const isKnownName = ({ tag }: DerValue): boolean => kinds.has(tag);

export function constraintsOf(
  authority: Certificate,
): [permitted: DerValue[], excluded: DerValue[]] {
  const lists = partsOf(authority.extension("nameConstraints"));
  const bases = (number: number): DerValue[] =>
    partsOf(lists.find(({ tag }) => tag === tags.context + number)).map(
      (tree) => partsOf(tree)[0]!,
    );
  return [bases(0), bases(1)];
}

/** Returns why the CA may not issue one of these certificates, or undefined. */
export function whyConstrained(
  authority: Certificate,
  below: readonly Certificate[],
): string | undefined {
  const [permitted, excluded] = constraintsOf(authority);
  if (!permitted.some(isKnownName) && !excluded.some(isKnownName)) return undefined;
  const names = below
    .flatMap((each) => partsOf(each.extension("alternativeNames")))
    .filter(isKnownName);
  if (names.length * (permitted.length + excluded.length) > comparisonsMax)
    return "too many names and constraints";
  for (const name of names) {
    const what = `${kinds.get(name.tag)} ${JSON.stringify(textOf(name))}`;
    if (!isWellFormed(name)) return `cannot parse ${what}`;
    const allowed = permitted.filter(({ tag }) => tag === name.tag);
    if (allowed.length > 0 && !allowed.some((base) => isWithin(name, base))) {
      return `${what} is not permitted by any constraint`;
    }
    if (
      excluded.some(
        (base) => base.tag === name.tag && (isWithin(name, base) || isWildcardFor(name, base)),
      )
    ) {
      return `${what} is excluded by a constraint`;
    }
  }
  return undefined;
}

/** Go takes an empty DNS name, which a template with a blank field produces. */
const isWellFormed = (name: DerValue): boolean =>
  name.tag === ip ||
  (name.tag === dns && name.bytes.length === 0) ||
  /^[!-\-/-~]+(?:\.[!-\-/-~]+)*$/.test(domainOf(name));

function textOf({ tag, bytes }: DerValue): string {
  if (tag !== ip) return Buffer.from(bytes).toString("latin1");
  return bytes.length === 4
    ? bytes.join(".")
    : Buffer.from(bytes)
        .toString("hex")
        .replaceAll(/.{4}(?!$)/g, "$&:");
}

/** Returns "" if the name has no domain. */
function domainOf(name: DerValue): string {
  const text = textOf(name).toLowerCase();
  if (name.tag === dns) return text;
  if (name.tag === email) return /.@([^@]*)$/.exec(text)?.[1] ?? "";
  const host = URL.canParse(text) ? new URL(text).hostname : "";
  return isIP(host) !== 0 || host.startsWith("[") ? "" : host;
}

function isWithin(name: DerValue, base: DerValue): boolean {
  if (name.tag === ip) {
    const { length } = name.bytes;
    // The base is an address followed by its mask.
    return (
      base.bytes.length === 2 * length &&
      name.bytes.every((octet, at) => ((octet ^ base.bytes[at]!) & base.bytes[length + at]!) === 0)
    );
  }
  const [domain, suffix] = [domainOf(name), textOf(base).toLowerCase()];
  if (name.tag === email && suffix.includes("@")) {
    const localPart = (mailbox: DerValue): string => textOf(mailbox).slice(0, -domain.length);
    return domain === domainOf(base) && localPart(name) === localPart(base);
  }
  return (
    suffix === "" ||
    domain === suffix ||
    domain.endsWith(suffix.startsWith(".") ? suffix : `.${suffix}`)
  );
}

/** `*.b` would be valid for an excluded `a.b`. Go takes any label that begins with `*` for a wildcard. */
const isWildcardFor = (name: DerValue, base: DerValue): boolean =>
  name.tag === dns &&
  domainOf(name).replace(/^\*[^.]*/, "*") === domainOf(base).replace(/^[^.]*/, "*");
