// Codecs convert a keyspace's typed values to bytes and back.
import { isDeepStrictEqual } from "node:util";
import { Code } from "../../core/errors/index.ts";
import { type Bytes, toBytes } from "../keys.ts";
import { parseJson, textOf } from "../pair.ts";
import { CallError } from "../wire/index.ts";
import { pathOfIssue, type StandardSchema } from "./standard-schema.ts";

/** Converts the values of a keyspace to bytes and back. Either function may throw to reject a value. */
export interface Codec<Value, Input = Value> {
  readonly encode: (value: Input) => Bytes | Promise<Bytes>;
  readonly decode: (bytes: Uint8Array) => Value | Promise<Value>;
}

/** The codec for UTF-8 text. It rejects bytes that are not valid UTF-8. */
export const text: Codec<string> = {
  encode: (value) => value,
  decode: (bytes) => textOf(bytes, "the value"),
};

/** The codec that leaves bytes as they are. */
export const bytes: Codec<Uint8Array> = { encode: (value) => value, decode: (value) => value };

/**
 * Returns a codec for JSON that does not check the shape of a value.
 * @example etcd.keyspace("/svc/{name}", json<{ port: number }>());
 */
export const json = <Value>(): Codec<Value> => ({
  encode: (value) => JSON.stringify(value),
  decode: (stored) => parseJson(textOf(stored, "the value")) as Value,
});

const notReadBack = "the value could not be read back from its JSON";

/** JSON writes these as {} or null, which a schema may accept. */
const isLostInJson = (part: unknown): boolean =>
  part instanceof Set ||
  part instanceof Map ||
  (typeof part === "number" && !Number.isFinite(part));

/**
 * Returns a JSON codec that validates each value when it is written and when it is read. It also
 * rejects a value that would no longer be valid after a round trip through JSON. The `EtcdError`'s
 * message names the refused fields. Its `issues` have the validator's messages, and its `cause` has
 * the validator's own issues. Node prints neither, because they may quote the value.
 */
export const validated = <Input, Output>(
  schema: StandardSchema<Input, Output>,
): Codec<Output, Input> => ({
  encode: async (value) => {
    const meant = await validate(schema, value);
    let isLossy = false;
    // Store the schema's input, so that it validates again when read.
    const stored =
      JSON.stringify(value, (_, part: unknown) => {
        isLossy ||= isLostInJson(part);
        return part;
      }) ?? "null";
    const read = await validate(schema, JSON.parse(stored), notReadBack);
    // Compare the outputs only if something was lost, because a default may be random or the
    // current time.
    if (isLossy && !isDeepStrictEqual(read, meant))
      throw new CallError(
        Code.InvalidArgument,
        `${notReadBack}: it contains a Set, a Map, NaN or Infinity`,
      );
    return stored;
  },
  decode: (stored) => validate(schema, parseJson(textOf(stored, "the value"))),
});

async function validate<Input, Output>(
  schema: StandardSchema<Input, Output>,
  value: unknown,
  problem = "invalid value",
): Promise<Output> {
  const result = await schema["~standard"].validate(value);
  if (result.issues === undefined) return result.value;
  const issues = Array.from(result.issues, (issue) => ({
    message: issue.message,
    path: pathOfIssue(issue),
  }));
  const fields = new Set(issues.map(({ path }) => path.join(".") || "it"));
  throw new CallError(
    Code.InvalidArgument,
    `${problem}: the schema refuses ${[...fields].join(", ")}`,
    {
      issues,
      cause: result.issues,
    },
  );
}

export const codecOf = <Value, Input>(
  given: Codec<Value, Input> | StandardSchema<Input, Value>,
): Codec<Value, Input> => ("~standard" in given ? validated(given) : given);

export const encodeWith = async <Value, Input>(
  codec: Codec<Value, Input>,
  value: Input,
): Promise<Uint8Array> => toBytes(await codec.encode(value));
