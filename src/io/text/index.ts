// io/text: stored bytes as text, either exactly or escaped for one line of a message.
export { escapeBytes, escapeText, textOf } from "./escape.ts";
export { keyList, namedKeysMax } from "./key-list.ts";
