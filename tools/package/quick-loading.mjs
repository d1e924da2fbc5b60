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
