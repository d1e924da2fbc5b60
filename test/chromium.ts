// Finds Chromium on this machine.
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

export const chromiumIsMissing =
  "Chromium is not on PATH. Install it (apt-get install chromium) or set CHROMIUM.";

export function findChromium(): string | undefined {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const candidates = ["chromium", "chromium-browser", "google-chrome"].flatMap((name) =>
    folders.map((folder) => join(folder, name)),
  );
  return process.env["CHROMIUM"] ?? candidates.find((each) => existsSync(each));
}
