// The texts of src/core/proto/messages.ts and descriptors.ts, from the .proto files alone.
import { emitDescriptors } from "./emit-descriptors.ts";
import { emitDecode } from "./emit-decode.ts";
import { emitEncode } from "./emit-encode.ts";
import { emitEnum, emitTypes } from "./emit-types.ts";
import { readSchema } from "./schema.ts";

const readers = [
  "deeper",
  "longTag",
  "mergeEncoded",
  "readBool",
  "readId64",
  "readInt32",
  "readInt64",
  "readLength",
  "readUint32",
  "readUint64",
  "skipField",
  "textAt",
  "viewAt",
];
const writers = [
  "sizeDelimited",
  "sizeId64",
  "sizeInt32",
  "sizeInt64",
  "sizeText",
  "sizeUint32",
  "sizeUint64",
  "writeBytes",
  "writeId64",
  "writeInt32",
  "writeInt64",
  "writeText",
  "writeUint32",
  "writeUint64",
];

const descriptors = [
  "type EnumDescriptor",
  "field",
  "type MessageDescriptor",
  "type MethodDescriptor",
];

/** The names of the generated files in src/core/proto. */
export type GeneratedName = "messages.ts" | "descriptors.ts";

const importOf = (names: readonly string[], from: string, text: string): string => {
  const used = names.filter((name) => new RegExp(`\\b${name.replace("type ", "")}\\b`).test(text));
  return used.length === 0
    ? ""
    : `import {\n${used.map((name) => `  ${name},\n`).join("")}} from "${from}";\n`;
};

const note = [
  "// Made by tools/protogen from proto/. Do not edit; run `npm run protogen`.",
  "/* oxlint-disable */",
];

/** Returns the source of each generated module. The output depends only on the .proto files. */
export function generate(protoFolder: string): Readonly<Record<GeneratedName, string>> {
  const schema = readSchema(protoFolder);
  const { messages, enums } = schema;
  const parts = new Map(messages.map((message) => [message.name, message]));
  const body = [
    ...enums.map(emitEnum),
    ...messages.flatMap((message) => [
      emitTypes(message),
      emitDecode(message, parts),
      emitEncode(message, parts),
    ]),
  ].join("\n");
  const head = [
    ...note,
    importOf(["emptyBytes", "varintEnd"], "../../base/index.ts", body).trimEnd(),
    importOf(["allocate"], "./allocate.ts", body).trimEnd(),
    importOf(["joinInternalRaftRequestRequest"], "./dispatch-order.ts", body).trimEnd(),
    'import type { Encoded } from "./encoded.ts";',
    importOf(["forcedFields"], "./presence.ts", body).trimEnd(),
    importOf(readers, "./wire-read.ts", body).trimEnd(),
    importOf(writers, "./wire-write.ts", body).trimEnd(),
    "",
    "",
  ].join("\n");
  const tables = emitDescriptors(schema);
  const exported = [...body.matchAll(/^export (?:const|function) (\w+)/gm)].map(
    ([, name]) => name!,
  );
  const used = new Set(tables.match(/\w+/g));
  const tablesHead = [
    ...note,
    importOf(descriptors, "./descriptor.ts", tables).trimEnd(),
    importOf(
      exported.filter((name) => used.has(name)),
      "./messages.ts",
      tables,
    ).trimEnd(),
    "",
    "",
  ].join("\n");
  return {
    "messages.ts": `${head}${body.trimEnd()}\n`,
    "descriptors.ts": `${tablesHead}${tables.trimEnd()}\n`,
  };
}
