// Brings the workstation's changes into a machine's etcd.conf, as a three-way merge does. A setting changes
// only if the new file differs from the baseline, which is the file installed last. So a value that somebody
// has set on the machine stays, until that same setting is changed on the workstation.
import { listText, membersOf, type Variables } from "./member-list.ts";

/** A member would lose its data or its identity if one of these changed. */
const fixed = ["ETCD_NAME", "ETCD_DATA_DIR", "ETCD_WAL_DIR"];

interface Versions {
  readonly machine: Variables;
  readonly baseline: Variables;
  readonly file: Variables;
}

/** Returns the variables to change, and those that stay although the workstation has changed them. */
export function mergeSettings(
  { machine, baseline, file }: Versions,
  { hasData }: { hasData: boolean },
): { changes: Variables; kept: string[] } {
  const changes: Record<string, string | undefined> = {};
  const kept: string[] = [];
  for (const name of new Set([...Object.keys(baseline), ...Object.keys(file)])) {
    if (
      name === "ETCD_INITIAL_CLUSTER" ||
      file[name] === baseline[name] ||
      file[name] === machine[name]
    )
      continue;
    if (hasData && fixed.includes(name)) kept.push(name);
    else changes[name] = file[name];
  }
  // The autopilot removes a member that the list does not name, so each name is merged by itself.
  const [members, base, wanted] = [membersOf(machine), membersOf(baseline), membersOf(file)];
  const before = listText(members);
  for (const [name, urls] of wanted)
    if (String(urls) !== String(base.get(name))) members.set(name, urls);
  for (const name of base.keys()) if (!wanted.has(name)) members.delete(name);
  if (listText(members) !== before) changes["ETCD_INITIAL_CLUSTER"] = listText(members);
  return { changes, kept };
}
