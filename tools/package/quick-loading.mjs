// Makes the bundler's chunks cheaper to load and to call. No change moves a line of code, so the source map
// stays right.

const getter =
  /^Object\.defineProperty\(exports, "([\w$]+)", \{\n\tenumerable: true,\n\tget: function\(\) \{\n\t\treturn ([\w$]+);\n\t\}\n\}\);$/gm;
const constant = /^(?:const|(?:async )?function\*?|var(?= [\w$]+ = class\b)) ([\w$]+)/gm;

/** The bundler ends a chunk with a getter for each export. Only a variable needs one. */
export function withPlainExports(code) {
  const constants = new Set(Array.from(code.matchAll(constant), ([, name]) => name));
  return code.replaceAll(getter, (whole, name, local) =>
    constants.has(local) ? `exports.${name} = ${local};` : whole,
  );
}

/** V8 keeps a script's text, and one character beyond Latin-1 doubles its size. ASCII also needs no decoding. */
export const inAscii = (code) =>
  code.replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** Each of these takes Node a millisecond or more to load, and most commands never call them. */
const slowBuiltin =
  /^let (\w+) = (require\("node:(?:child_process|crypto|fs\/promises|os|v8)"\));$/gm;

/** A plugin for the bundler. A chunk loads those of Node's modules at their first use, instead of at its top. */
export const lazyBuiltins = () => ({
  name: "lazy-builtins",
  renderChunk(code) {
    let changed = code;
    for (const [declaration, name, load] of code.matchAll(slowBuiltin)) {
      // The bundler assigns the variable again for a default import.
      if (code.includes(`\n${name} = `)) continue;
      changed = changed
        .replace(declaration, `let ${name};`)
        .replaceAll(new RegExp(String.raw`\b${name}(?=\.)`, "g"), `(${name} ??= ${load})`);
    }
    return { code: changed, map: null };
  },
});
