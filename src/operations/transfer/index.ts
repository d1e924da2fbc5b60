// operations/transfer: keys and values as files. An export brings every byte back. An import reads the
// files of other tools too, and refuses what it would have to guess, with the line and the expected form.
export { combineFiles } from "./combine-files.ts";
export { exporter, type ExportFormat, exportFormats } from "./export.ts";
export {
  type Imported,
  type ImportFormat,
  importFormats,
  type ImportOptions,
  parseImport,
} from "./import.ts";
export { storedKeyNotes } from "./stored-keys.ts";
