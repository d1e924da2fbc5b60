import { type ImportOptions, parseImport } from "./import.ts";

/** The keys and notes of a file, as text. */
export function imported(
  content: string | Uint8Array,
  options: ImportOptions,
): { keys: Record<string, string>; notes: string } {
  const { keys, notes } = parseImport(Buffer.from(content), options);
  const pairs = keys.map(
    ({ key, value }) => [Buffer.from(key).toString(), Buffer.from(value!).toString()] as const,
  );
  return { keys: Object.fromEntries(pairs), notes: notes.join("\n") };
}
