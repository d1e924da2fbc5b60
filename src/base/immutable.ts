/** The same data, with all of its fields and arrays read-only. */
export type Immutable<Data> = { readonly [Key in keyof Data]: Immutable<Data[Key]> };
