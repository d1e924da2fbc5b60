// The steps that give a machine the programs, the user, the unit and the member's folders.
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Config } from "../../server/config/index.ts";
import {
  isWithin,
  ownershipSteps,
  readIfExists,
  refuse,
  renameDurably,
  run,
  type Service,
  stateFolder,
  type Step,
  unitFile,
  userOf,
  writeDurably,
} from "../machine/index.ts";
import { releaseFolder, releaseName, shippedFile } from "./release.ts";

const current = "/opt/quorate";
const dropInFile = `${unitFile}.d/quorate-folders.conf`;

const isThere = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

/** What is there already stays, so an install never upgrades. */
export function programSteps({ path, user }: Service): Step[] {
  const steps: Step[] = [];
  if (!isThere(current)) {
    const [source, name] = [releaseFolder(), releaseName()];
    const target = join("/opt", name);
    if (!existsSync(join(source, "runtime")) || existsSync(join(source, "src")))
      refuse(
        "unpack the Linux archive on this machine, and run its bin/quorate. It has the Node that the member runs on",
      );
    if (!existsSync(target))
      steps.push({ text: `copy ${source} to ${target}`, run: () => copyRelease(source, target) });
    steps.push({ text: `link ${current} to ${name}`, run: () => symlinkSync(name, current) });
  }
  for (const name of ["quorate", "etcdctl", "etcdutl"]) {
    const link = `/usr/local/bin/${name}`;
    if (!isThere(link))
      steps.push({ text: `link ${link}`, run: () => symlinkSync(`${current}/bin/${name}`, link) });
  }
  if (userOf(user) === undefined) {
    const words = ["--system", "--home-dir", "/nonexistent", "--shell", "/usr/sbin/nologin", user];
    steps.push({ text: `add the user ${user}`, run: () => run("useradd", ...words) });
  }
  if (isWithin(path, releaseFolder()))
    steps.push({
      text: `write ${unitFile}`,
      run: () => writeDurably(unitFile, shippedFile("etcd.service"), 0o644),
    });
  return steps;
}

export const versionNotes = (): string[] =>
  existsSync(current) &&
  readIfExists(`${current}/package.json`) !== readIfExists(join(releaseFolder(), "package.json"))
    ? [
        `The member keeps running the version in ${realpathSync(current)}. docs/production.md says how to upgrade.`,
      ]
    : [];

/** The copy belongs to root and all may read it, whoever unpacked the archive and with whatever umask. */
async function copyRelease(source: string, target: string): Promise<void> {
  const partial = `${target}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(dirname(target), { recursive: true });
  await run("cp", "-RP", "--preserve=timestamps", source, partial);
  // A machine file that was put into the unpacked archive holds keys.
  for (const name of readdirSync(partial)) if (name.endsWith(".setup")) rmSync(join(partial, name));
  await run("chmod", "-R", "u=rwX,go=rX", partial);
  await run("sync", "-f", partial);
  renameDurably(partial, target);
}

/** The unit lets the member write only below /var/lib/etcd. This opens its folders elsewhere. */
export function folderSteps(config: Config, service: Service): Step[] {
  const { dataDirectory, walDirectory, backup } = config;
  // The member creates its log beside --wal-dir, and renames it.
  const wanted = [
    dataDirectory,
    walDirectory && dirname(walDirectory),
    backup?.["dir"],
    backup?.["scratch-dir"],
  ];
  const folders = wanted.filter(
    (one): one is string => Boolean(one) && !isWithin(one!, stateFolder),
  );
  if (backup?.["dir"] && !existsSync(backup["dir"]))
    refuse(`${backup["dir"]} does not exist. Mount the shared folder for the backups there`);
  const steps = ownershipSteps(folders, service);
  const closed = folders.filter(
    (folder) => !service.writablePaths.some((path) => isWithin(folder, path)),
  );
  if (closed.length === 0) return steps;
  const lines = `[Unit]\nRequiresMountsFor=${closed.join(" ")}\n[Service]\nReadWritePaths=${closed.join(" ")}\n`;
  const write = () => writeDurably(dropInFile, (readIfExists(dropInFile) ?? "") + lines, 0o644);
  return [
    ...steps,
    { text: `let the member write to ${closed.join(", ")}, in ${dropInFile}`, run: write },
  ];
}
