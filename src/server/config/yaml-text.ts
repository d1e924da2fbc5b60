// Decodes a YAML file as UTF-8, or as UTF-16 with a byte order mark. Other bytes are refused with
// go-yaml's text (readerc.go), because a misread token would name another cluster.

/** Throws an Error with the reason. */
export function yamlText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isLittle = first === 0xff && second === 0xfe;
  if (isLittle || (first === 0xfe && second === 0xff)) {
    if (bytes.length % 2 === 1) throw new Error("yaml: incomplete UTF-16 character");
    return new TextDecoder(isLittle ? "utf-16le" : "utf-16be").decode(bytes);
  }
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw new Error(`yaml: ${whyNotUtf8(bytes)}`);
  }
}

/** Describes the first encoding error. */
function whyNotUtf8(bytes: Uint8Array): string {
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at]!;
    // UTF-16 without a byte order mark is full of control characters.
    if (first < 0x20 && ![0x09, 0x0a, 0x0d].includes(first)) return controlCharacters;
    const width = first < 0x80 ? 1 : first < 0xc0 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (width === 0 || first >= 0xf8) return "invalid leading UTF-8 octet";
    if (at + width > bytes.length) return "incomplete UTF-8 octet sequence";
    const rest = bytes.subarray(at + 1, at + width);
    if (rest.some((octet) => (octet & 0xc0) !== 0x80)) return "invalid trailing UTF-8 octet";
    at += width;
  }
  return "invalid Unicode character";
}

const controlCharacters = "control characters are not allowed";
const notYaml = /[^\t\n\r\u0020-\u007e\u0085\u00a0-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;

/** Throws on characters that YAML does not take. */
export function requireText(text: string): void {
  if (notYaml.test(text)) throw new Error(`yaml: ${controlCharacters}`);
}
