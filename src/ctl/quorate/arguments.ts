// What the arguments and flags that several commands share mean.
import type { Target } from "../../client/index.ts";
import { shown, shownValue } from "../../operations/values/index.ts";
import type { Call } from "../command-line/index.ts";

/** The key that a command names, or its prefix with `--prefix`. */
export const targetOf = ({ arguments: [key = ""], flags }: Call): Target =>
  flags.bool("prefix") ? { prefix: key } : key;

/** How a command shows values: whole with `--full`. */
export const valueShower = ({ flags }: Call): typeof shownValue =>
  flags.bool("full") ? shown : shownValue;
