// The tables beside the codecs: fields, enums and methods by their protobuf names.
import { type FieldModel, isOneof, type MessageModel, type Schema } from "./schema.ts";

const quote = (text: string): string => JSON.stringify(text);

const sinceRow = (since: string): string => (since === "3.0" ? "" : `since: ${quote(since)}`);

function fieldLine(field: FieldModel, oneof: string): string {
  const rest = [
    field.repeated ? "repeated: true" : "",
    oneof === "" ? "" : `oneof: ${quote(oneof)}`,
    sinceRow(field.since),
  ].filter((part) => part !== "");
  const words = [
    quote(field.name),
    quote(field.property),
    String(field.number),
    quote(field.kind),
    quote(field.protoType),
    ...(rest.length === 0 ? [] : [`{ ${rest.join(", ")} }`]),
  ];
  // The annotation lets the bundler drop the tables from programs that do not use them.
  return `      /* @__PURE__ */ field(${words.join(", ")}),`;
}

function messageLines(message: MessageModel): string[] {
  const rows = message.members.flatMap((member) =>
    isOneof(member)
      ? member.fields.map((field) => fieldLine(field, member.property))
      : [fieldLine(member, "")],
  );
  return [
    `  ${quote(message.fullName)}: {`,
    `    fullName: ${quote(message.fullName)},`,
    ...(rows.length === 0 ? ["    fields: [],"] : ["    fields: [", ...rows, "    ],"]),
    `    make: make${message.name},`,
    `    decode: decode${message.name},`,
    `    encode: encode${message.name},`,
    "  },",
  ];
}

export function emitDescriptors({ messages, enums, services }: Schema): string {
  return [
    "/** Every message by its full protobuf name. */",
    "export const messageDescriptors: Readonly<Record<string, MessageDescriptor>> = {",
    ...messages.flatMap(messageLines),
    "};",
    "",
    "/** Every enum by its full protobuf name. */",
    "export const enumDescriptors: Readonly<Record<string, EnumDescriptor>> = {",
    ...enums.flatMap((model) => [
      `  ${quote(model.fullName)}: {`,
      `    values: ${model.name},`,
      "  },",
    ]),
    "};",
    "",
    "/** Every service of etcd by its full name: its methods in the order of the .proto file. */",
    ...serviceLines(
      "serviceDescriptors",
      services.filter((service) => !isOwn(service)),
    ),
    "/** The services that only Quorate has. */",
    ...serviceLines("ownServiceDescriptors", services.filter(isOwn)),
    "/** The type of every message by its full protobuf name. */",
    "export interface MessageTypes {",
    ...messages.map(
      ({ fullName, name }) => `  ${quote(fullName)}: ReturnType<typeof make${name}>;`,
    ),
    "}",
    "",
    "/** The service, kind and messages of every method by its path. */",
    "export interface MethodTypes {",
    ...services.flatMap(methodTypeLines),
    "}",
  ].join("\n");
}

const methodTypeLines = ({ fullName, methods }: Schema["services"][number]): string[] =>
  methods.flatMap(({ name, request, response, requestStream, responseStream }) => [
    `  ${quote(`/${fullName}/${name}`)}: {`,
    `    service: ${quote(fullName)};`,
    `    kind: ${quote(requestStream ? "bidiStreaming" : responseStream ? "serverStreaming" : "unary")};`,
    `    request: ${quote(request)};`,
    `    response: ${quote(response)};`,
    "  };",
  ]);

const isOwn = ({ fullName }: Schema["services"][number]): boolean =>
  fullName.startsWith("quoratepb.");

const serviceLines = (table: string, services: Schema["services"]): string[] => [
  `export const ${table}: Readonly<Record<string, readonly MethodDescriptor[]>> = {`,
  ...services.flatMap((service) => [
    `  ${quote(service.fullName)}: [`,
    ...service.methods.flatMap((method) => [
      "    {",
      `      name: ${quote(method.name)},`,
      `      path: ${quote(`/${service.fullName}/${method.name}`)},`,
      `      request: ${quote(method.request)},`,
      `      response: ${quote(method.response)},`,
      `      requestStream: ${String(method.requestStream)},`,
      `      responseStream: ${String(method.responseStream)},`,
      "    },",
    ]),
    "  ],",
  ]),
  "};",
  "",
];
