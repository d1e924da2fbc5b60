// Resolves YAML scalars as etcd does (go-yaml 2's resolve.go). Unlike YAML 1.1, base-60 numbers and
// timestamps stay text.

/** Whole numbers are bigints. */
export type YamlScalar = string | boolean | null | number | bigint;

const words: ReadonlyMap<string, YamlScalar> = new Map<string, YamlScalar>([
  ...["y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"].map(
    (word) => [word, true] as const,
  ),
  ...["n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"].map(
    (word) => [word, false] as const,
  ),
  ...["", "~", "null", "Null", "NULL"].map((word) => [word, null] as const),
  ...[".nan", ".NaN", ".NAN"].map((word) => [word, Number.NaN] as const),
  ...[".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"].map((word) => [word, Infinity] as const),
  ...["-.inf", "-.Inf", "-.INF"].map((word) => [word, -Infinity] as const),
]);

/** Resolves a scalar without quotes and tag. */
export function plainScalar(text: string): YamlScalar {
  const word = words.get(text);
  if (word !== undefined) return word;
  // A number starts with a dot, a sign or a digit: ".5" is a number, but "e1" is text.
  if (text.startsWith(".")) return floatOf(text) ?? text;
  if (!/^[-+\d]/.test(text)) return text;
  const digits = text.replaceAll("_", "");
  return integerOf(digits) ?? floatOf(digits) ?? text;
}

const prefixes = /^([-+]?)(0[xX][\da-fA-F]+|0[oO][0-7]+|0[bB][01]+|0[0-7]+|0|[1-9]\d*)$/;

/** Parses an integer by its prefix, like strconv.ParseInt and ParseUint. Undefined beyond 64 bits. */
function integerOf(text: string): bigint | undefined {
  const [, sign = "", size] = prefixes.exec(text) ?? [];
  if (size === undefined) return undefined;
  // A zero before other digits is octal, too.
  const value = BigInt(/^0\d/.test(size) ? `0o${size.slice(1)}` : size.toLowerCase());
  if (sign === "-") return value <= 2n ** 63n ? -value : undefined;
  return value < (sign === "+" ? 2n ** 63n : 2n ** 64n) ? value : undefined;
}

/** A value that overflows a float64 stays text, such as a container id with one `e` among digits. */
function floatOf(text: string): number | undefined {
  if (!/^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/.test(text)) return undefined;
  const value = Number(text);
  return Number.isFinite(value) ? value : undefined;
}

const standard = "tag:yaml.org,2002:";
const kindOf = (value: YamlScalar): string =>
  value === null
    ? "null"
    : typeof value === "boolean"
      ? "bool"
      : typeof value === "bigint"
        ? "int"
        : typeof value === "number"
          ? "float"
          : "str";

/** Resolves a tagged scalar, or throws with go-yaml's text. Custom tags are ignored. */
export function taggedScalar(tag: string, text: string): YamlScalar {
  if (!tag.startsWith(standard)) return text;
  const kind = tag.slice(standard.length);
  if (kind === "binary") return binaryText(text);
  if (!["bool", "int", "float", "null", "timestamp"].includes(kind)) return text;
  const value = plainScalar(text);
  const found = kindOf(value);
  if (found === kind) return value;
  if (kind === "float" && typeof value === "bigint") return Number(value);
  if (kind === "timestamp" && /^\d{4}-\d/.test(text)) return text;
  throw new Error(`yaml: cannot decode !!${found} \`${text}\` as a !!${kind}`);
}

function binaryText(text: string): string {
  // Go's decoder skips line ends, and wants the padding.
  const base64 = text.replaceAll(/[\r\n]/g, "");
  const isWhole = base64.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(base64);
  if (!isWhole) throw new Error("yaml: !!binary value contains invalid base64 data");
  return Buffer.from(base64, "base64").toString("utf8");
}
