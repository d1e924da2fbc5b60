// The part of the Standard Schema interface (standardschema.dev) that keyspaces use. zod, valibot and
// arktype implement it. The client depends on none of them.

/** A validator with the Standard Schema interface, such as those of zod, valibot and arktype. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

export type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

export const pathOfIssue = ({ path }: SchemaIssue): string[] =>
  Array.from(path ?? [], (part) => String(typeof part === "object" ? part.key : part));
