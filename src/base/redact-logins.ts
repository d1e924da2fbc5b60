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

/** Redacts an address, or a comma-separated list of them, even if it is malformed. */
export const redactLogins = (addresses: string): string =>
  redactUrlLogins(addresses.replaceAll(userAndPassword, `${redacted}@`));
