// The flag --report of render.
import { hostname } from "node:os";
import { resolve } from "node:path";
import type { RenderOptions } from "../../../configuration/render/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import {
  hashOfAllowed,
  type Renderer,
  rendererOf,
  type Source,
  whyCannotReport,
} from "../../../settings/index.ts";
import { wrongUsage } from "./options.ts";

/** Returns what the reports say about this process, or undefined if it writes none. */
export function reportedRendererOf(
  call: Call,
  sources: readonly Source[],
  { format, separator, keepsCase, allowed, envPrefix }: RenderOptions,
): Renderer | undefined {
  const { flags } = call;
  if (!flags.isChanged("report")) return undefined;
  if (!flags.bool("watch")) wrongUsage("--report needs --watch");
  const file = resolve(flags.string("output"));
  const renderer = rendererOf({ name: flags.string("report"), host: hostname(), file }, sources);
  const why = whyCannotReport(renderer, sources);
  if (why !== undefined) wrongUsage(why);
  const selection = allowed.length > 0 && { envPrefix, allowHashes: allowed.map(hashOfAllowed) };
  return { ...renderer, format, separator, keepsCase, ...selection };
}
