/** Returns the name of an enum's value. Like Go's `String`, it returns the number of an unknown one. */
export const enumName = (values: Readonly<Record<string, number>>, value: number): string =>
  Object.keys(values).find((name) => values[name] === value) ?? String(value);
