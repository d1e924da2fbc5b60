// The formats in which a value can be shown.
import { Document, isCollection, isMap, parseDocument, visit } from "yaml";
import { escapeForTerminal } from "../../base/index.ts";
import { textOf } from "./escape.ts";
import { decodeKubernetes } from "./kubernetes.ts";

export type Format = "Kubernetes" | "With managedFields" | "JSON" | "Text" | "YAML" | "Hex";

const yamlBytesMax = 256 * 1024;
const indentDepthMax = 16;

/** Many readers, kubectl among them, follow YAML 1.1, in which a bare `no` is a boolean. */
const quotedForKubectl = { compat: "yaml-1.1" } as const;

function objectYaml(object: object, { isFolded }: { isFolded: boolean }): string {
  const document = new Document(object, quotedForKubectl);
  const metadata = document.get("metadata");
  if (isFolded && isMap(metadata) && metadata.delete("managedFields"))
    metadata.comment = " managedFields are folded";
  return document.toString({ lineWidth: 0 });
}

/** The best format comes first. Each returns a render function, or undefined where it does not apply. */
const renderers: Readonly<Record<Format, (bytes: Uint8Array) => (() => string) | undefined>> = {
  Kubernetes(bytes) {
    const object = decodeKubernetes(bytes);
    return object && (() => objectYaml(object, { isFolded: true }));
  },
  "With managedFields"(bytes) {
    const object = decodeKubernetes(bytes);
    const hasThem = object !== undefined && "managedFields" in (object.metadata ?? {});
    return hasThem ? () => objectYaml(object, { isFolded: false }) : undefined;
  },
  JSON(bytes) {
    const text = textOf(bytes)?.trim() ?? "";
    return isJsonCollection(text) ? () => indentJson(text) : undefined;
  },
  Text(bytes) {
    const text = textOf(bytes);
    return text === undefined ? undefined : () => text;
  },
  YAML(bytes) {
    if (bytes.length > yamlBytesMax) return undefined;
    const source = textOf(bytes) ?? "";
    // JSON that is converted to YAML keeps only the quotes that matter. Stored YAML keeps all of its
    // quotes.
    const isConverted = isJsonCollection(source.trim());
    const options = { intAsBigInt: true, uniqueKeys: false, ...(isConverted && quotedForKubectl) };
    const document = parseDocument(source, options);
    if (document.errors.length > 0 || !isCollection(document.contents)) return undefined;
    visit(document, {
      Scalar: (_key, node) => void (isConverted && delete node.type),
      Collection: (_key, node) => void delete node.flow,
    });
    const text = document.toString({ lineWidth: 0 });
    return () => text;
  },
  Hex: (bytes) => () => hexDump(Buffer.from(bytes)),
};

export const formats = Object.keys(renderers) as Format[];

/** Undefined where the format does not apply. Invisible characters are written as escapes. */
export const render = (bytes: Uint8Array, format: Format): string | undefined =>
  renderers[format](bytes)?.().replaceAll(/[^\n\t\\]+/g, escapeForTerminal);

/** The value in the wanted format, or in its best one, and the formats that apply to it. */
export function formatted(
  bytes: Uint8Array,
  wanted?: Format,
): { formats: Format[]; format: Format; text: string } {
  const usable = formats.filter((format) => attempt(() => renderers[format](bytes)) !== undefined);
  const format = usable.find((each) => each === wanted) ?? usable[0]!;
  return { formats: usable, format, text: render(bytes, format)! };
}

export const isJson = (bytes: Uint8Array): boolean => renderers.JSON(bytes) !== undefined;

function attempt<Result>(parse: () => Result): Result | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

const isJsonCollection = (text: string): boolean =>
  /^[[{]/.test(text) && attempt(() => JSON.parse(text) as unknown) !== undefined;

/** Only moves white space. Parsing would round large numbers, reorder keys and hide duplicates. */
export function indentJson(text: string): string {
  let depth = 0;
  const newLine = (step: number): string =>
    `\n${"  ".repeat(Math.min((depth += step), indentDepthMax))}`;
  return text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    if (token === ",") return token + newLine(0);
    return token === ":" ? ": " : token.trim();
  });
}

function hexDump(bytes: Buffer): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const digits = bytes.toString("hex", at, at + 16).replaceAll(/../g, "$& ");
    const letters = bytes.toString("latin1", at, at + 16).replaceAll(/[^ -~]/g, ".");
    lines.push(`${at.toString(16).padStart(8, "0")}  ${digits.padEnd(48)} ${letters}`);
  }
  return lines.join("\n");
}
