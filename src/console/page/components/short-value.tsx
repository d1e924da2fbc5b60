// A name and the beginning of a value, as tables and lists show them.
import type { ComponentChildren } from "preact";
import { humanSize } from "../../../base/index.ts";
import type { Answer } from "../api.ts";
import { VisibleEnds } from "./spaces.tsx";

/** A long name wraps between its parts. */
export const breakable = (name: string): ComponentChildren =>
  name
    .split(/(?<=[./])/)
    .map((part) => [/\s/.test(part) ? <VisibleEnds text={part} showsStart /> : part, <wbr />]);

/** An undefined value is a hidden one. */
export function ShortValue({ value }: Pick<Answer<"folder">["rows"][number], "value">) {
  if (value === undefined)
    return (
      <span class="muted" role="img" aria-label="Hidden value">
        ••••••••
      </span>
    );
  if (value.size === 0) return <i class="muted">empty value</i>;
  return (
    <>
      <code>
        <VisibleEnds text={value.isCut ? value.text.trimEnd() : value.text} showsStart />
        {value.isCut && "…"}
      </code>
      {(value.isCut || value.isBinary) && (
        <small>
          {value.isBinary && "binary, "}
          {humanSize(value.size)}
        </small>
      )}
    </>
  );
}
