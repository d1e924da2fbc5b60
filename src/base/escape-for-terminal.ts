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

/** A joiner is part of the spelling between emoji, and in Arabic and Indic scripts. */
const joining = String.raw`[\p{Extended_Pictographic}\p{Emoji_Modifier}\ufe0f\u0620-\u06d3\u0900-\u0dff]`;
let joinerInUse: RegExp | undefined;

export const escapeForTerminal = (text: string): string =>
  text.replaceAll(invisible, (character, at: number) => {
    if (character !== "\u200c" && character !== "\u200d") return escaped(character);
    joinerInUse ??= new RegExp(`(?<=${joining}).(?=${joining})`, "uy");
    joinerInUse.lastIndex = at;
    return joinerInUse.test(text) ? character : escaped(character);
  });

const escapedUnit = (unit: string): string =>
  `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** JSON that is safe on a terminal: `JSON.stringify` leaves DEL, C1 controls and direction marks raw. */
export const terminalSafeJson = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\ufffe\uffff]/gu, (character) =>
    character.replaceAll(/[^]/g, escapedUnit),
  );
