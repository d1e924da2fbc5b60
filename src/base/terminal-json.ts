const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** JSON that is safe on a terminal: `JSON.stringify` leaves DEL, C1 controls and direction marks raw. */
export const terminalSafeJson = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\ufffe\uffff]/gu, (character) =>
    character.replaceAll(/[^]/g, escaped),
  );
