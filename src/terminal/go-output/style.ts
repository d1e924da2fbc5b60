// The formats of `--write-out`.
export const formats = ["simple", "fields", "json", "protobuf", "table"] as const;
export type Format = (typeof formats)[number];

export interface Style {
  readonly format: Format;
  /** True with `--hex`, which prints bytes and ids in hexadecimal in the formats that support it. */
  readonly isHex: boolean;
  readonly isValueOnly?: boolean;
}
