// Parses YAML or JSON as etcd does. Only the first document counts, `yes` is true, and the last of
// duplicate keys wins.
import { isCollection, type ParsedNode, parseAllDocuments, Scalar, visit } from "yaml";
import { plainScalar, taggedScalar } from "./yaml-scalar.ts";
import { requireText } from "./yaml-text.ts";

/** Objects, arrays and scalars, whole numbers as bigints; null for an empty file. Throws with the reason. */
export function yamlValue(text: string): unknown {
  requireText(text);
  refuseOtherVersion(text);
  // The parser resolves nothing: each scalar is text until `resolve` has seen it. Lines end as in go-yaml.
  const documents = parseAllDocuments<ParsedNode>(text.replaceAll(/\r\n?/g, "\n"), {
    schema: "failsafe",
    merge: true,
    resolveKnownTags: false,
    uniqueKeys: false,
    logLevel: "error",
  });
  const [first] = documents;
  if (first === undefined) return null;
  const [error] = first.errors;
  if (error !== undefined) {
    const line = error.linePos?.[0].line ?? 1;
    throw new Error(`yaml: line ${line}: ${error.message.split("\n")[0]}`);
  }
  visit(first, {
    Pair: (_at, { key }) => {
      // This happens with an unfilled template: {{ name }}.
      if (isCollection(key)) throw new Error(`yaml: invalid map key: ${String(key)}`);
    },
    Scalar: (at, node) => {
      resolve(node);
      if (at === "key" && node.value === null) throw new Error("unsupported map key of type: null");
    },
    Alias: (_at, node, around) => {
      const meant = node.resolve(first);
      if (meant === undefined) throw new Error(`yaml: unknown anchor '${node.source}' referenced`);
      if (!around.includes(meant)) return;
      throw new Error(`yaml: anchor '${node.source}' value contains itself`);
    },
  });
  // The parser's default of 100 refuses files that go-yaml reads.
  const value: unknown = first.toJS({ maxAliasCount: 10_000 });
  requireJson(value);
  return value;
}

/** go-yaml supports only version 1.1. */
function refuseOtherVersion(text: string): void {
  const [head = ""] = text.split(/^---/m, 1);
  const version = /^%YAML[ \t]+(\S+)/m.exec(head)?.[1];
  if (version === undefined || version === "1.1") return;
  throw new Error("yaml: found incompatible YAML document");
}

function resolve(node: Scalar): void {
  if (typeof node.value !== "string") return;
  if (node.tag !== undefined) node.value = taggedScalar(node.tag, node.value);
  else if (node.type === Scalar.PLAIN) node.value = plainScalar(node.value);
}

/** Throws on values that JSON cannot represent. */
function requireJson(value: unknown): void {
  if (typeof value === "number" && !Number.isFinite(value)) {
    const name = Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
    throw new Error(`json: unsupported value: ${name}`);
  }
  if (typeof value !== "object" || value === null) return;
  for (const item of Object.values(value)) requireJson(item);
}
