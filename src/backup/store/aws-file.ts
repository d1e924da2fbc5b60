// Reads the files `credentials` and `config` of Amazon's tools.

/**
 * Returns the settings under `[name]` or `[profile name]`. A section whose name differs in case is
 * used only if none matches exactly. A setting that is indented under an empty one, such as
 * `endpoint_url` under `s3 =`, is named `s3.endpoint_url`.
 */
export function sectionIn(text: string, name: string): Map<string, string> {
  const [exact, alike] = [new Map<string, string>(), new Map<string, string>()];
  let section = "default";
  let parent: { key: string; indent: number } | undefined;
  for (const line of text.replace(/^\uFEFF/, "").split(/[\r\n]/)) {
    const header = /^\s*\[\s*(?:profile\s+)?(.*?)\s*\]/.exec(line)?.[1];
    if (header !== undefined)
      [section, parent] = [header.replace(/^services\s+/, "services "), undefined];
    const [, space = "", given, rest = ""] = /^(\s*)(\w+)\s*=(.*)/.exec(line) ?? [];
    if (given === undefined) continue;
    const [key, value] = [given.toLowerCase(), valueOf(rest)];
    if (parent !== undefined && space.length <= parent.indent) parent = undefined;
    const path = parent === undefined ? key : `${parent.key}.${key}`;
    if (value === "") parent ??= { key, indent: space.length };
    if (section === name) exact.set(path, value);
    else if (section.toLowerCase() === name.toLowerCase()) alike.set(path, value);
  }
  return exact.size > 0 ? exact : alike;
}

/** Strips a value's quotes, or a trailing comment. */
const valueOf = (text: string): string =>
  /^\s*"([^"]*)"/.exec(text)?.[1] ?? text.replace(/\s[#;](?:\s.*|$)|(?<=\S)\s+[#;].*/, "").trim();
