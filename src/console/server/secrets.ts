// Guesses which values are secrets, so that a table or a file does not show them to everyone near the screen.
// This is not access control: whoever may read a key can ask for its value.
import { latin1FromBytes } from "../../base/index.ts";

/** These count anywhere in a name, as in `PGPASSWORD` or `clientsecret`. */
const secretPart =
  /passw(?:or)?d|passphrase|secret|credential|(?:api|access|auth|private|refresh)(?:key|token)/;
/** These count only as whole words, because `bypass` and `tokenizer` are harmless. */
const secretWords = new Set(["pass", "pwd", "pw", "token", "salt", "pepper", "dsn", "pem"]);
/** These count only at the end, because `key-prefix` and `auth/url` are harmless. */
const secretEndings = new Set(["key", "keys", "tokens", "auth", "authorization", "jwt", "pin"]);

/** Splits `spring.datasource.dbPassword[0]` into words in lower case, without the numbers. */
const wordsOf = (name: string): string[] =>
  name
    .replaceAll(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .match(/[a-z]+/g) ?? [];

function isSecretName(name: string): boolean {
  const words = wordsOf(name);
  const isSecretWord = (word: string): boolean => secretPart.test(word) || secretWords.has(word);
  if (words.some(isSecretWord) || secretEndings.has(words.at(-1) ?? "")) return true;
  return /(?:api|access|private|signing|encryption) key\b/.test(words.join(" "));
}

/** Only the last word of a folder counts, so `secrets/db` is a secret, but `token-service/port` is not. */
function isSecretKey(key: string): boolean {
  const segments = key.split("/").filter((segment) => /[a-z]/i.test(segment));
  const name = segments.pop() ?? "";
  const folders = segments.map((folder) => wordsOf(folder).at(-1)!);
  return isSecretName(name) || folders.some((word) => word !== "auth" && isSecretName(word));
}

/** A name that is given a value in JSON, YAML, properties or the query of a URL. */
const assignedName = /(?<![\w.-])([\w.-]+)\\?["']?[ \t]*[:=]/g;
/** An XML element that contains text. */
const elementName = /<([\w.:-]+)>\s*(?:[^<\s]|<!\[CDATA\[)/g;
const urlPassword = /:\/\/[^\s/:@]*:[^\s/@]+@/;

/** A whole file or a URL can contain a secret, although the name of its key is harmless. */
function containsSecret(text: string): boolean {
  if (urlPassword.test(text) || text.includes("PRIVATE KEY-----")) return true;
  const names = new Set<string>();
  for (const pattern of [assignedName, elementName])
    for (const [, name] of text.matchAll(pattern)) names.add(name!);
  // Inside a document, a field that is called just "key" is usually one half of a key and a value.
  names.delete("key");
  return [...names].some(isSecretName);
}

export function looksSecret(key: Uint8Array, value: Uint8Array): boolean {
  const text = latin1FromBytes(value);
  // An empty map must stay as it is in a rendered file, where a later prefix may fill it.
  if (text === "" || text === "{}") return false;
  return isSecretKey(latin1FromBytes(key)) || containsSecret(text);
}
