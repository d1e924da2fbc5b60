// `quorate playground`: copies the playground's static files out of the package.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { nodeDisk } from "../../io/host/node/index.ts";

export const playgroundHelp = `The page needs no server. Open FOLDER/index.html, or put FOLDER on a web site.

  --force   Replace files of the same names in FOLDER.
`;

const indexUrl = new URL("../../../dist/console/playground/index.html", import.meta.url);

/** Returns the exit code: 2 for wrong arguments, 1 if the files cannot be written. */
export function writePlayground(argv: readonly string[]): number {
  let asked;
  try {
    asked = readArguments(argv);
    process.stdout.write(asked.help ? playgroundHelp : `Open ${copyPage(asked)} in a browser.\n`);
    return 0;
  } catch (error) {
    process.stderr.write(`quorate playground: ${(error as Error).message}\n`);
    return asked === undefined ? 2 : 1;
  }
}

function readArguments(argv: readonly string[]) {
  const { values, positionals } = parseArgs({
    args: [...argv],
    options: { force: { type: "boolean" }, help: { type: "boolean", short: "h" } },
    allowPositionals: true,
  });
  const [folder = "", ...more] = positionals;
  if (!values.help && (folder === "" || more.length > 0)) {
    throw new Error("name one folder for the page, as in: quorate playground ./playground");
  }
  return { folder, force: values.force === true, help: values.help === true };
}

/** Returns the URL of the copy. */
function copyPage({ folder, force }: { folder: string; force: boolean }): string {
  if (!existsSync(indexUrl)) throw new Error("the page is not built; run: npm run build");
  const source = dirname(fileURLToPath(indexUrl));
  const files = [...readdirSync(source), "../../third-party-licences.txt"].map((name) => ({
    path: join(folder, basename(name)),
    bytes: readFileSync(join(source, name)),
  }));
  const taken = files.find(
    ({ path, bytes }) => existsSync(path) && !bytes.equals(readFileSync(path)),
  );
  if (taken && !force)
    throw new Error(`${taken.path} exists; choose another folder or add --force`);
  nodeDisk.mkdir(folder, 0o777);
  for (const { path, bytes } of files) writeFileSync(path, bytes);
  return pathToFileURL(join(folder, "index.html")).href;
}
