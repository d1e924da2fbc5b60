// What a status says about a machine's render options, and how to render as that machine does.
import { OperationError } from "../../connection/index.ts";
import {
  entriesAdmitting,
  hashOfAllowed,
  hasVariables,
  type Layer,
  pathOf,
  type Reading,
} from "../../settings/index.ts";
import { renderFormats, renderLayers, type RenderOptions } from "./formats.ts";
import { variablesOf } from "./variables.ts";

type ReportedOptions = Omit<Reading, "prefixes" | "keyHashes">;

export function reportedOptionsOf(options: RenderOptions): ReportedOptions {
  const { format, separator, keepsCase, allowed, envPrefix } = options;
  if (!hasVariables(format)) return { format, separator, keepsCase };
  return {
    format,
    separator,
    keepsCase,
    envPrefix,
    ...(allowed.length > 0 && { allowHashes: allowed.map(hashOfAllowed) }),
    refusesExpansion: options.refusesExpansion ?? true,
    runtimeHashes: (options.allowedRuntime ?? []).map(hashOfAllowed),
  };
}

type MachineRefusal =
  | { readonly kind: "accepted" }
  /** It is `doubtful` if that depends on an `--allow` which the status lacks. */
  | { readonly kind: "refused" | "doubtful"; readonly reason: string }
  /** The machine has not read its definition yet, takes single keys, or has a format of a later release. */
  | { readonly kind: "unknown" };

function reasonOf(render: () => unknown): string | undefined {
  try {
    render();
    return undefined;
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    return error.message;
  }
}

/**
 * Renders the layers with the options in a status. A status has only hashes of `--allow`, so the entries are
 * found among those that would admit a key. It leaves out an `--allow` with too many entries.
 */
export function refusalByMachine(reading: Reading, layers: readonly Layer[]): MachineRefusal {
  const { separator, keepsCase, allowHashes, runtimeHashes, envPrefix = "" } = reading;
  const format = renderFormats.find((each) => each === reading.format);
  if (format === undefined || format === "raw") return { kind: "unknown" };
  const paths = layers.flat().map(({ name }) => pathOf(Buffer.from(name).toString(), separator));
  const entries = [...new Set(paths.flatMap((path) => entriesAdmitting(reading, path)))];
  const among = (hashes: readonly string[]): string[] =>
    hashes.length === 0 ? [] : entries.filter((entry) => hashes.includes(hashOfAllowed(entry)));
  const allowed = among(allowHashes ?? []);
  // An empty list would admit every key.
  if (allowHashes && allowed.length === 0)
    return reading.isEnvironment === true
      ? { kind: "accepted" }
      : { kind: "refused", reason: "no key matches its --allow, so its file would be empty" };
  const render = reading.isEnvironment === true ? variablesOf : renderLayers;
  const reason = reasonOf(() =>
    render(layers, {
      format,
      separator,
      keepsCase,
      envPrefix,
      allowed,
      isAllStrings: false,
      allowedRuntime: among(runtimeHashes ?? []),
      refusesExpansion: reading.refusesExpansion ?? true,
    }),
  );
  if (reason === undefined) return { kind: "accepted" };
  return { kind: allowHashes === null ? "doubtful" : "refused", reason };
}
