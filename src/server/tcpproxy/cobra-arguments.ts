// cobra lets a boolean flag take a value, and Node's parseArgs does not.
const truths: Readonly<Record<string, boolean>> = Object.fromEntries([
  ...["1", "t", "T", "true", "TRUE", "True"].map((word) => [word, true]),
  ...["0", "f", "F", "false", "FALSE", "False"].map((word) => [word, false]),
]);

/**
 * Rewrites each of the boolean flags `switches` as `--name=true` or `--name=false`.
 * @throws with cobra's text if such a flag has another value
 */
export function cobraArguments(argv: readonly string[], switches: readonly string[]): string[] {
  return argv.map((argument) => {
    const [, name = "", value = "true"] = /^--([^=]+)(?:=(.*))?$/s.exec(argument) ?? [];
    if (!switches.includes(name)) return argument;
    if (Object.hasOwn(truths, value)) return `--${name}=${truths[value]}`;
    const why = `strconv.ParseBool: parsing "${value}": invalid syntax`;
    throw new Error(`invalid argument "${value}" for "--${name}" flag: ${why}`);
  });
}
