// How an answer looks in each format that `--write-out` knows.
import { ExitError } from "../../command-line/index.ts";
import { tableText } from "../../printing/index.ts";
import { type GoJson, goJson } from "./go-json.ts";
import { messageBytes, messageJson } from "./descriptions.ts";
import { Page } from "./page.ts";

export const formats = ["simple", "fields", "json", "protobuf", "table"] as const;
export type Format = (typeof formats)[number];

export interface Style {
  readonly format: Format;
  /** True with `--hex`, which prints bytes and ids in hexadecimal in the formats that support it. */
  readonly isHex: boolean;
  readonly isValueOnly?: boolean;
}

export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** A format that is missing here is refused, as etcdctl refuses it for the same answer. */
export interface View<Answer> {
  readonly simple: (page: Page, answer: Answer, style: Style) => void;
  readonly fields?: (page: Page, answer: Answer, style: Style) => void;
  readonly table?: (answer: Answer) => Table;
  readonly json: (answer: Answer, style: Style) => GoJson;
  readonly protobuf?: (answer: Answer) => Uint8Array;
}

/** The output formats that every API message has by default. */
export const messageView = <Answer extends object>(
  fullName: string,
  rest: Pick<View<Answer>, "simple"> & Partial<View<Answer>>,
): View<Answer> => ({
  json: (answer) => messageJson(fullName, answer),
  protobuf: (answer) => messageBytes(fullName, answer),
  ...rest,
});

/** Throws an ExitError for a format that the answer does not have. */
export function render<Answer>(view: View<Answer>, answer: Answer, style: Style): Uint8Array {
  const page = new Page();
  const { format } = style;
  if (format === "simple") view.simple(page, answer, style);
  else if (format === "json") page.line(goJson(view.json(answer, style)));
  else if (format === "fields" && view.fields !== undefined) view.fields(page, answer, style);
  else if (format === "protobuf" && view.protobuf !== undefined) return view.protobuf(answer);
  else if (format === "table" && view.table !== undefined) {
    const { columns, rows } = view.table(answer);
    page.text(tableText(columns, rows));
  } else throw new ExitError(4, `${format} not supported as output format`);
  return page.bytes;
}
