// --quorate-console.
import { type LoopbackAddress, parseLoopbackAddress } from "../../base/index.ts";
import { UsageError } from "./flags.ts";

export function readConsole(text = ""): LoopbackAddress | "off" | undefined {
  if (text === "") return undefined;
  // YAML reads a bare off as false.
  if (/^(off|false)$/i.test(text)) return "off";
  const address = parseLoopbackAddress(text);
  if (address !== undefined) return address;
  throw new UsageError(
    `--quorate-console takes off or a loopback address such as 127.0.0.1:2378, not "${text}"`,
    1,
  );
}
