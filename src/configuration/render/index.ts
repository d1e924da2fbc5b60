// configuration/render: turns prefixes into a settings file or into environment variables. It only reads, and
// it reads all prefixes at one revision. A name or value that cannot arrive unchanged is refused by its key.
export { formatOfFile, renderFormats, renderLayers, type RenderOptions } from "./formats.ts";
export { keepCurrent, type RenderHost, type RenderStatus } from "../../client/settings/keep-current.ts";
export {
  isFolder,
  type KeysVersion,
  lacksSeparator,
  NoKeysError,
  readLayers,
  type Source,
  watchSource,
} from "../../client/settings/read-layers.ts";
export { type RenderResult, type StaleCode, staleCodes } from "../../client/settings/schedule.ts";
export { nameInFormat } from "../../settings/settings.ts";
export { type VariableOptions, variablesOf, whyUnsafe } from "./variables.ts";
