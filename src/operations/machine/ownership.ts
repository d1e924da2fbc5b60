// Gives the member's user the folders that systemd does not.
import { chownSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { refuse } from "./refusal.ts";
import { type Service, stateFolder, userOf } from "./service.ts";

export interface Step {
  readonly text: string;
  readonly run: () => unknown;
}

export const isWithin = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(`${folder.replace(/\/$/, "")}/`);

/** Only a missing or empty folder changes its owner, such as a new disk's. Empty paths are ignored. */
export function ownershipSteps(folders: readonly string[], { user }: Service): Step[] {
  return [...new Set(folders)].flatMap((folder) => {
    if (folder === "" || isWithin(folder, stateFolder)) return [];
    const stat = statSync(folder, { throwIfNoEntry: false });
    if (stat !== undefined && (stat.uid !== 0 || user === "root" || (stat.mode & 0o022) !== 0))
      return [];
    if (
      stat !== undefined &&
      (dirname(folder) === "/" || readdirSync(folder).some((name) => name !== "lost+found"))
    )
      refuse(
        `the member must write to ${folder}, which is root's. Give it to the user ${user}, or choose a folder further down`,
      );
    const give = (): void => {
      const { uid, gid } = userOf(user) ?? refuse(`this machine has no user ${user}`);
      mkdirSync(dirname(folder), { recursive: true });
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      chownSync(folder, uid, gid);
    };
    return { text: `give ${folder} to the user ${user}`, run: give };
  });
}
