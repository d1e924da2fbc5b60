// Hides the users and passwords in addresses, before they appear in errors and logs.

/** Takes the place of a secret. */
export const redacted = "<redacted>";

/**
 * `user:password@`, with or without a scheme before it. It extends to the last `@` of its item,
 * because a mistyped address may contain a password whose `/`, `?`, `#` or `@` is not escaped.
 */
const userAndPassword = /(?<=^|,|:\/\/)(?!unixs?:)[^:/@,]*:(?!\/\/)[^,]*@/g;

/** Redacts the user information of every well-formed URL in any text. */
export const redactUrlLogins = (text: string): string =>
  text.replaceAll(/(?<=:\/\/)[^/?#,]*@/g, `${redacted}@`);

const hasScheme = /:\/\/|^\s*unixs?:/i;
const endsInPort = /:\+?\d+(?:[/?#]|\s*$)/;
/** `user:` and the start of a password, with or without a scheme. A flag prints its list in brackets. */
const startOfLogin = /^(?!\s*unixs?:)(?:[^:]*:\/\/|\[)?[^:/?#@[]*:(?!\/\/)[^@]*$/i;
/** An `@` that is not in the path or query after a port. */
const endOfLogin = /^(?![^@]*:\+?\d+[/?#]).*@/s;

/**
 * A comma in a password splits an address into several invalid items of a list, and no item alone
 * looks like a login. This replaces them with one item, which is still invalid but safe to print.
 * Valid addresses are never changed.
 */
export function redactSplitLogins(items: readonly string[]): string[] {
  const result: string[] = [];
  let start: number | undefined;
  for (const item of items) {
    if (hasScheme.test(item)) start = undefined;
    // If a password begins with digits, its first piece looks like a port. The rest is still hidden.
    if (endOfLogin.test(item) && !hasScheme.test(item) && result.length > 0) {
      result.length = start ?? result.length;
      result.push(redacted + item.slice(item.lastIndexOf("@")));
    } else {
      if (startOfLogin.test(item)) start ??= result.length;
      result.push(item);
    }
    if (endsInPort.test(item)) start = undefined;
  }
  return result;
}

/** Redacts an address, or a comma-separated list of them, even if it is malformed. */
export function redactLogins(addresses: string): string {
  const list = redactSplitLogins(addresses.split(",")).join(",");
  return redactUrlLogins(list.replaceAll(userAndPassword, `${redacted}@`));
}
