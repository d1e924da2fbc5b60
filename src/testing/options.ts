/**
 * Throws a TypeError for an unknown option. Ignoring it would run the test against a different
 * server than intended.
 */
export function checkOptionNames(call: string, options: object, known: readonly string[]): void {
  if (typeof options !== "object" || options === null) {
    throw new TypeError(`the options of ${call} must be an object`);
  }
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue;
    throw new TypeError(`${call} has no option ${name}; the valid options are ${known.join(", ")}`);
  }
}
