/**
 * Joins the chunks of a bundle into one script, whose value maps "./NAME.js" to the module's function.
 * src/cli/etcdctl/cached-main.ts runs it. The text is ASCII, which needs no decoding. `parts` says in
 * which line each chunk begins.
 */
export function oneScript(fileName, chunks) {
  const lines = ['"use strict";({'];
  const parts = chunks.map(({ fileName: name, code, map }) => {
    const firstLine = lines.push(`"./${name}"(exports, require) {`);
    lines.push(...code.replace(/\/\/# sourceMappingURL=.*/, "").split("\n"), "},");
    return { code, map, firstLine };
  });
  const code = `${lines.join("\n")}\n})\n`.replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  return { fileName, code, parts };
}
