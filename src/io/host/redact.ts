// Redacts secrets in flags and variables before they appear in logs, /debug/vars or profiles.

const placeholder = "<redacted>";
/** Also matches misspelt names. `initial-cluster-token` is not a secret. */
const secret = /pass|pwd|secret|credential|(discovery|session)[-_]token|access[-_]key/i;
/** `name:password`. */
const userAndPassword = /[-_]user$/i;

/** Returns the value of a flag or variable, without its secrets. */
export function redactValue(name: string, value: string): string {
  if (value === "") return value;
  if (secret.test(name)) return placeholder;
  if (userAndPassword.test(name)) return value.replace(/:[\s\S]*$/, `:${placeholder}`);
  // Redacts the user info of every URL in the value.
  return value.replaceAll(/(:\/\/)[^/?#,]*@/g, `$1${placeholder}@`);
}

/** Redacts a command line, in both forms: `--flag=value` and `--flag value`. */
export function redactArguments(argv: readonly string[]): string[] {
  let before = "";
  return argv.map((argument) => {
    const [, flag, name = "", value = ""] = /^(--?([^=]+)=)([\s\S]*)$/.exec(argument) ?? [];
    const redacted =
      flag === undefined ? redactValue(before, argument) : `${flag}${redactValue(name, value)}`;
    before = flag === undefined && argument.startsWith("-") ? argument : "";
    return redacted;
  });
}
