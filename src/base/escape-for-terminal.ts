// Escapes stored text as one line. The result cannot move the cursor, hide anything or pass for our
// own output.

/** Control characters, and those that change the direction of writing. */
const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\\]/gu;
const named: Readonly<Record<string, string>> = {
  "\n": String.raw`\n`,
  "\r": String.raw`\r`,
  "\t": String.raw`\t`,
  "\\": "\\\\",
};

const escaped = (character: string): string =>
  named[character] ?? `\\u{${character.codePointAt(0)!.toString(16)}}`;

export const escapeForTerminal = (text: string): string => text.replaceAll(invisible, escaped);
