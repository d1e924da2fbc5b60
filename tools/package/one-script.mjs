/**
 * Joins the chunks of a bundle into one script, whose value maps "./NAME.js" to the module's function.
 * src/cli/etcdctl/cached-main.ts runs it. The text is ASCII, which needs no decoding.
 */
export function oneScript(chunks) {
  const modules = chunks.map(
    ({ fileName, code }) =>
      `"./${fileName}"(exports, require) {\n${code.replace(/\/\/# sourceMappingURL=.*/, "")}\n},\n`,
  );
  return `"use strict";({\n${modules.join("")}})\n`.replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
