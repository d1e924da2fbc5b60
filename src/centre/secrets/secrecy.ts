// Guesses which values are secrets, so that no page or log shows them to everyone who sees it.
// This is not access control: whoever may read a key can ask for its value.
import { latin1FromBytes } from "../../base/index.ts";
import { definitionKeyOf } from "../../settings/index.ts";
import type { WriteOnlyRule } from "../applications/index.ts";
import { isRecordKey, isSecretListKey, requestsPrefix } from "../ranges/index.ts";
import { parseRequest } from "../requests/index.ts";

export type { WriteOnlyRule };

/** These count anywhere in a name, as in `PGPASSWORD` or `clientsecret`. */
const secretPart =
  /passw(?:or)?d|passphrase|secret|credential|(?:api|access|auth|private|refresh)(?:key|token)|masterauth/;
/** Matches `DBPASS` and `requirepass`, but not the English words with that ending. */
const joinedPassword = /(?<!by|com|sur|over|under|tres|low|high|band|multi)pass$|pwd$/;
/** These count only as whole words, because `basalt` and `tokenizer` are harmless. */
const secretWords = new Set(["pw", "token", "salt", "pepper", "dsn", "pem"]);
/** These count only at the end, because `key-prefix` and `auth/url` are harmless. */
const secretEndings = new Set([
  "key",
  "keys",
  "tokens",
  "auth",
  "authorization",
  "jwt",
  "pin",
  "sig",
]);

/** Splits `spring.datasource.dbPassword[0]` into words in lower case, without the numbers. */
const wordsOf = (name: string): string[] =>
  name
    .replaceAll(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .match(/[a-z]+/g) ?? [];

export function isSecretName(name: string): boolean {
  const words = wordsOf(name);
  const isSecretWord = (word: string): boolean =>
    secretPart.test(word) || joinedPassword.test(word) || secretWords.has(word);
  if (words.some(isSecretWord) || secretEndings.has(words.at(-1) ?? "")) return true;
  return /(?:api|access|private|signing|encryption) key\b/.test(words.join(" "));
}

/** Only the last word of a folder counts, so `secrets/db` is a secret, but `token-service/port` is not. */
export function endsInSecretWord(name: string): boolean {
  const word = wordsOf(name).at(-1) ?? "";
  return word !== "auth" && isSecretName(word);
}

function isSecretKey(key: string): boolean {
  const segments = key.split("/").filter((segment) => /[a-z]/i.test(segment));
  const name = segments.pop() ?? "";
  return isSecretName(name) || segments.some(endsInSecretWord);
}

/** A name that is given a value in JSON, YAML, properties or the query of a URL, or a quoted one as in nginx. */
const assignedName =
  /(?<![\w.-])([\w.-]+)(?:(?:\[[\w.-]*\])?\\?(?:["']\]?)?[ \t]*[:=]|[ \t]+\\?["']\w)/g;
/** The key of a map in Spring's properties, as in `properties[ssl.key.password]=`. */
const mapKeyName = /\[([\w-]+\.[\w.-]+)\]"?[ \t]*[:=]/g;
/** A name whose value is the next argument: `--password pw` or `define('PASSWORD', 'pw')`. */
const argumentName = /(?:(?<![\w.-])--|\(\s*["'](?=[\w.-]+["']\s*,))([\w.-]+)(?![\w.-]| +--)/g;
/** A section of a TOML or INI file, which counts like a folder. It may follow a byte order mark. */
const sectionName = /^(?:\xEF\xBB\xBF)?[ \t]*\[\[?(\w[\w ."-]*)\]/gm;
/** An XML element that contains text. */
const elementName = /<([\w.:-]+)>\s*(?:[^<\s]|<!\[CDATA\[)/g;
/** A name that is followed by a field called "value", as in a container's variables or Spring's XML. */
const pairedName = /\b(?:name|key)["']? ?[:=] ?["']?([\w.-]+)["',\s]+value\b/g;
/** A field called "key" only names an entry if it begins a list's item or an XML tag, or if "value" follows. */
const entryKey =
  /(?<![\w.-])key(?![\w.-])(?:(?<=(?:- |[[,]\s*\{\s*|<\w+ )\\?["']?key)|(?=["']? ?[:=] ?["']?[\w./-]+["',\s]+value\b))/g;

/** Whoever knows the URL of a webhook can post to it. */
export const isWebhookName = (name: string): boolean => /webhook/i.test(name);

/** The repetitions are bounded or anchored, because a value may be a megabyte without a space. */
const secretForms = [
  /PRIVATE KEY(?: BLOCK)?-----/,
  // A URL: postgres://app:pw@db. The user may be a mail address, and the password may contain a slash.
  /:\/\/[^\s/:]*:(?:[^\s/@]+|(?!\d+\/)[^\s@"']{1,128})@/,
  // In HTTP, a user without a password is usually a token.
  /https?:\/\/[\w.%~+=-]+:?@/,
  // Go's MySQL driver: app:pw@tcp(db)/shop
  /@(?:(?:tcp[46]?|unix)?\(|\/)(?<=\w:\S{2,200})/,
  // Oracle: app/pw@db. An image's digest and a package's version look similar.
  /(?:^|[\s:="'])[A-Za-z]\w{0,128}\/[^\s/@]{1,128}@(?!sha256:|v\d)[\w(/]/,
  // The value of an Authorization header.
  /\bBearer \w/,
  // A webhook's URL.
  /https?:\/\/[^\s"']{0,200}?\b(?:web)?hooks?[./]\w/,
  // The files of Redis and msmtp have only a space between a name and its value.
  /\b(?:requirepass|masterauth) +\S|^password +\S+$/m,
];

export const hasSecretSection = (text: string): boolean =>
  [...text.matchAll(sectionName)].some(([, name]) => name!.split(".").some(endsInSecretWord));

/** No name makes a secret of `true` or `false`, and `max-tokens=2048` is a count. */
const isExempt = (name: string, value: string): boolean =>
  /^(?:true|false)$/.test(value) || (/tokens$/i.test(name) && /^-?\d+(?:\.\d+)?$/.test(value));

/** A setting whose value certainly ends here: a whole line, or a field of JSON. */
const completeSetting =
  /^[ \t]*(?:export )?([\w.-]+)[ \t]*[:=][ \t]*([\w.-]+)[ \t]*$|"([\w.-]+)": ?([\w.-]+)(?=[,}]|$)/gm;

export const withoutExemptSettings = (text: string): string =>
  text.replaceAll(completeSetting, (setting, ...groups: (string | undefined)[]) =>
    isExempt(groups[0] ?? groups[2]!, groups[1] ?? groups[3]!) ? "" : setting,
  );

/** A whole file or a URL can contain a secret, although the name of its key is harmless. */
export function containsSecret(text: string): boolean {
  if (secretForms.some((form) => form.test(text))) return true;
  if (hasSecretSection(text)) return true;
  const names = new Set<string>();
  const withoutEntryKeys = withoutExemptSettings(text).replaceAll(entryKey, "name");
  for (const pattern of [assignedName, mapKeyName, argumentName, elementName, pairedName])
    for (const [, name] of withoutEntryKeys.matchAll(pattern)) names.add(name!);
  const hasUrl = /https?:\/\//.test(text);
  return [...names].some((name) => isSecretName(name) || (hasUrl && isWebhookName(name)));
}

const limitWord =
  /^(?:expir[a-z]+|ttl|time|timeout|lifetime|validity|seconds|minutes|ms|length|enabled)$/;
const limitValue = /^(?:\d{1,12}(?:ms|[smhd])?|true|false)$/;

/** `jwt/expiration=604800` describes a secret. The value alone cannot tell, because a password may be a number. */
const isLimit = (key: string, text: string): boolean =>
  limitValue.test(text) && limitWord.test(wordsOf(key).at(-1) ?? "");

/** It only names the prefixes for secrets, and a change of it must be readable. */
const isDefinition = (key: string): boolean => key === definitionKeyOf(key.split("/").at(-2) ?? "");

/** It has the names of secrets, but not their values. */
const isSchema = (key: string): boolean =>
  /^_quorate\/applications\/[^/]+\/(?:environments\/[^/]+\/)?schema$/.test(key);

/** For a user who sees no application. A rule only ever hides more than the guesses of this file do. */
export const noWriteOnlyRule: WriteOnlyRule = () => false;

/** A change request contains other keys with their values. One that cannot be read may contain anything. */
function requestsSecret(bytes: Uint8Array, isWriteOnly: WriteOnlyRule): boolean {
  const request = parseRequest(bytes);
  return (
    "problem" in request ||
    request.changes.some(
      ({ key, value }) => isRecordKey(key) || (value && looksSecret(key, value, isWriteOnly)),
    )
  );
}

/** Says whether the value is a secret as a whole, contains one in some part, or has none. */
export function secrecyOf(
  keyBytes: Uint8Array,
  value: Uint8Array,
  isWriteOnly: WriteOnlyRule,
): "whole" | "part" | "none" {
  const key = latin1FromBytes(keyBytes);
  const text = latin1FromBytes(value);
  // An empty map must stay as it is in a rendered file, where a later prefix may fill it.
  if (text === "" || text === "{}") return "none";
  if (isWriteOnly(keyBytes, value)) return "whole";
  if (isLimit(key, text) || isExempt(key, text) || isDefinition(key) || isSecretListKey(keyBytes))
    return "none";
  // A default may still be a URL with a password.
  if (isSchema(key)) return secretForms.some((form) => form.test(text)) ? "part" : "none";
  if (key.startsWith(requestsPrefix) && requestsSecret(value, isWriteOnly)) return "whole";
  if (isSecretKey(key) || (isWebhookName(key) && /^https?:\/\//.test(text))) return "whole";
  return containsSecret(text) ? "part" : "none";
}

export const looksSecret = (
  key: Uint8Array,
  value: Uint8Array,
  isWriteOnly: WriteOnlyRule,
): boolean => secrecyOf(key, value, isWriteOnly) !== "none";
