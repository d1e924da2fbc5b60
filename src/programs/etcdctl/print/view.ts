// Prints a response in each format of `--write-out`.
import { id64Hex } from "../../../base/index.ts";
import type { MessageName, MessageTypes, ResponseHeader } from "../../../core/proto/index.ts";
import { ExitError } from "../../../io/command-line/index.ts";
import { JsonBytes } from "../../../io/json-bytes/index.ts";
import { tableText } from "../../../terminal/printing/index.ts";
import { type GoJson, type Style, writeGoJson } from "../../../terminal/go-output/index.ts";
import type * as messageTables from "./message-json.ts";

export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/**
 * How one kind of response is printed. A format that is missing here is rejected, as etcdctl
 * rejects it for the same response.
 */
export interface View<Answer> {
  readonly simple: (page: OutputPage, answer: Answer, style: Style) => void;
  readonly fields?: (page: OutputPage, answer: Answer, style: Style) => void;
  readonly table?: (answer: Answer) => Table;
  readonly json: (answer: Answer, style: Style) => GoJson;
  readonly protobuf?: (answer: Answer) => Uint8Array;
}

/** The output formats that every API message has by default. */
export const messageView = <Name extends MessageName, Answer extends MessageTypes[Name]>(
  fullName: Name,
  rest: Pick<View<Answer>, "simple"> & Partial<View<Answer>>,
): View<Answer> => ({
  json: (answer) => messageJson(fullName, answer),
  protobuf: (answer) => messageBytes(fullName, answer),
  ...rest,
});

type Out = (bytes: Uint8Array) => void;

/** Passes a long output to `out` in pieces. Throws an ExitError for a format that the response does not have. */
export function print<Answer>(view: View<Answer>, answer: Answer, style: Style, out: Out): void {
  const page = new OutputPage(out);
  const { format } = style;
  if (format === "simple") view.simple(page, answer, style);
  else if (format === "json") {
    writeGoJson(view.json(answer, style), page);
    page.line();
  } else if (format === "fields" && view.fields !== undefined) view.fields(page, answer, style);
  else if (format === "protobuf" && view.protobuf !== undefined) return out(view.protobuf(answer));
  else if (format === "table" && view.table !== undefined) {
    const { columns, rows } = view.table(answer);
    page.text(tableText(columns, rows));
  } else throw new ExitError(4, `${format} not supported as output format`);
  out(page.buffer.subarray(0, page.at));
}

/** A full buffer of at least this size is printed, and a smaller one grows. */
const pieceBytesMin = 64 * 1024;
/** Up to this length, a loop copies faster than a call into Node does. */
const loopLengthMax = 48;

/** Buffers a command's output. It mixes text with the raw bytes of keys and values. */
export class OutputPage extends JsonBytes {
  readonly #out: Out;

  constructor(out: Out) {
    super(1024);
    this.#out = out;
  }

  override ensure(bytes: number): void {
    if (this.at + bytes <= this.buffer.length) return;
    if (this.buffer.length >= pieceBytesMin) this.#out(this.take());
    super.ensure(bytes);
  }

  /** Appends text as UTF-8. */
  override text(text: string): void {
    const { length } = text;
    if (length > loopLengthMax) return super.text(text);
    this.ensure(length);
    const { buffer, at } = this;
    for (let index = 0; index < length; index++) {
      const code = text.charCodeAt(index);
      if (code > 0x7f) return super.text(text);
      buffer[at + index] = code;
    }
    this.at = at + length;
  }

  line(text = ""): void {
    this.text(text);
    this.octet(0x0a);
  }

  rawBytes(bytes: Uint8Array): void {
    this.ensure(bytes.length);
    this.buffer.set(bytes, this.at);
    this.at += bytes.length;
  }
}

export interface Headed {
  readonly header: ResponseHeader | undefined;
}

export const identity = (id: bigint, { isHex }: Style): string =>
  isHex ? id64Hex(id) : String(BigInt.asUintN(64, id));

/** Prints the header's fields. The revision is left out if the response has none. */
export function headerFields(page: OutputPage, { header }: Headed, style: Style): void {
  page.line(`"ClusterID" : ${identity(header?.clusterId ?? 0n, style)}`);
  page.line(`"MemberID" : ${identity(header?.memberId ?? 0n, style)}`);
  if (header !== undefined && header.revision > 0) page.line(`"Revision" : ${header.revision}`);
  page.line(`"RaftTerm" : ${header?.raftTerm ?? 0}`);
}

export const headerJson = ({ header }: Headed): { [name: string]: GoJson } =>
  header === undefined ? {} : messageJson("etcdserverpb.ResponseHeader", header);

/** Returns the header for `--hex`, which prints ids as hexadecimal strings. */
export const hexHeaderJson = ({ header }: Headed): GoJson =>
  header === undefined
    ? null
    : {
        ...headerJson({ header }),
        cluster_id: id64Hex(header.clusterId),
        member_id: id64Hex(header.memberId),
      };

type Tables = typeof messageTables;
/**
 * Only formats that need the descriptor tables load them, because that takes a tenth of the startup
 * time.
 */
let tables: Tables | undefined;

/** To be awaited before anything is printed as JSON or protobuf. */
export async function loadDescriptions(): Promise<void> {
  tables ??= await import("./message-json.ts");
}

function loaded(): Tables {
  if (tables === undefined) throw new Error("the descriptions of messages are not loaded");
  return tables;
}

export const messageJson = <Name extends MessageName>(
  fullName: Name,
  message: MessageTypes[NoInfer<Name>],
): { [name: string]: GoJson } => loaded().messageJson(fullName, message);

export const messageBytes = <Name extends MessageName>(
  fullName: Name,
  message: MessageTypes[NoInfer<Name>],
): Uint8Array => loaded().messageBytes(fullName, message);
