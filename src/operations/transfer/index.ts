// operations/transfer: keys and values as files, for export and import. Every byte comes back.
export { exportedPair, type ExportedPair, type ImportedPair } from "./exported.ts";
export { readImportFile } from "./import-file.ts";
