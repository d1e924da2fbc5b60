// Bytes as text that can be edited, and back.
import { shownText, textOf } from "./escape.ts";

export interface Draft {
  readonly encoding: "text" | "escaped" | "hex";
  readonly text: string;
}

export function draftOf(bytes: Uint8Array): Draft {
  const text = textOf(bytes);
  if (text === undefined)
    return {
      encoding: "hex",
      text: Buffer.from(bytes).toString("hex").replaceAll(/.{64}/g, "$&\n"),
    };
  // A browser's text area would drop carriage returns and hide other control characters.
  if (/[^\P{Cc}\n\t]/u.test(text))
    return { encoding: "escaped", text: text.split("\n").map(shownText).join("\n") };
  return { encoding: "text", text };
}

export function bytesOfDraft({ encoding, text }: Draft): Uint8Array {
  if (encoding !== "hex") return encoding === "text" ? Buffer.from(text) : unescaped(text);
  const digits = text.replaceAll(/\s/g, "");
  if (/[^\da-f]/i.test(digits) || digits.length % 2 === 1)
    throw new Error("A hex value needs two digits (0-9, a-f) for each byte.");
  return Buffer.from(digits, "hex");
}

const named: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "\\": "\\" };

/** The inverse of `shown`. The page names every key in that form. */
export function unescaped(text: string): Buffer {
  const parts = text.split(/\\(x[\da-fA-F]{2}|u\{[\da-fA-F]{1,6}\}|[nrt\\])/);
  return Buffer.concat(
    parts.map((part, at) => (at % 2 === 0 ? Buffer.from(part) : bytesOfEscape(part))),
  );
}

function bytesOfEscape(escape: string): Buffer {
  if (escape.startsWith("x")) return Buffer.from(escape.slice(1), "hex");
  return Buffer.from(named[escape] ?? String.fromCodePoint(Number.parseInt(escape.slice(2), 16)));
}
