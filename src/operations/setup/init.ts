// Writes the setup's folder from the patterns of deploy/production, or changes the one that is there.
import { randomBytes } from "node:crypto";
import { join, posix } from "node:path";
import { memberFlagPrefix } from "../../backup/flags/index.ts";
import { whyNotValidFor } from "../../io/x509/index.ts";
import { flagTable } from "../../server/config/index.ts";
import { refuse, variableOf, withVariables } from "../machine/index.ts";
import { createAuthority, issueInto } from "./authority.ts";
import { certificateOf, issuedIn, memberIdentity } from "./certificates.ts";
import { checkSettings } from "./check-settings.ts";
import { consoleSettings, prepareConsole } from "./console.ts";
import { writeMachineFiles } from "./machine-file.ts";
import {
  hostOf,
  listText,
  type MemberList,
  membersOf,
  parseMachine,
  settingsOf,
  urlsOf,
  type Variables,
  variablesIn,
} from "./member-list.ts";
import { shippedFile } from "./release.ts";
import type { SetupFolder } from "./setup-folder.ts";

export interface InitOptions {
  /** New members, and members with a new address, as NAME=ADDRESS. */
  readonly machines: readonly string[];
  readonly removed: readonly string[];
  /** Values for the members' flags, by their names. An empty one removes the setting. */
  readonly flags: ReadonlyMap<string, string>;
  /** Turns the shared console on or off. Undefined leaves it as it is. */
  readonly hasConsole?: boolean | undefined;
  /** The texts of the store's credentials file and CA file. */
  readonly credentials?: string | undefined;
  readonly storeCa?: string | undefined;
}

const backup = (flag: string): string => variableOf(memberFlagPrefix + flag);
const hasStore = (variables: Variables): boolean =>
  Boolean(variables[backup("s3-bucket")] || variables[backup("dir")]);

export async function initSetup(folder: SetupFolder, options: InitOptions): Promise<void> {
  // Once a member has a certificate, machines may run with secrets that this folder no longer has.
  const isInUse = folder.list(".setup").length + issuedIn(folder).size > 0;
  const existing = folder.read("etcd.conf");
  if (existing === undefined && isInUse)
    refuse(
      `${folder.path} has certificates, but no etcd.conf. Copy /etc/etcd/etcd.conf of one machine here`,
    );
  const before = existing ?? withoutExamples(shippedFile("production/etcd.conf"));
  const old = variablesIn(before);
  const unknown = options.removed.find(
    (name) => !membersOf(old).has(name) && !folder.has(`${name}.crt`),
  );
  if (unknown !== undefined) refuse(`etcd.conf has no member "${unknown}"`);
  const members = changedMembers(membersOf(old), options);
  const text = withVariables(before, {
    ...consoleSettings(old, options.hasConsole),
    ...changedSettings(old, options),
    ...(listText(members) !== listText(membersOf(old)) && {
      ETCD_INITIAL_CLUSTER: listText(members),
    }),
  });
  const variables = variablesIn(text);
  if (existing === undefined && !hasStore(variables))
    refuse(
      "name the place for the backups: --s3-bucket, or --dir for a folder that all machines share",
    );
  if (
    isInUse &&
    variables["ETCD_INITIAL_CLUSTER"] !== old["ETCD_INITIAL_CLUSTER"] &&
    variables["ETCD_QUORATE_AUTOPILOT"] !== "true"
  )
    refuse(
      "this cluster has no autopilot, which adds, moves and removes members.",
      "First run quorate init --set quorate-autopilot=true, and install that on each machine",
    );
  folder.edit("etcd.conf", text);
  writeSecrets(folder, variables, isInUse ? old : {}, options);
  await writeCertificates(folder, members, isInUse);
  if (options.hasConsole) await prepareConsole(folder, text);
  for (const [name, urls] of members)
    await checkSettings(variablesIn(settingsOf(text, name, hostOf(urls))));
  writeOperatorFiles(folder, text, before);
  for (const name of options.removed) folder.remove(`${name}.setup`);
  if (!isInUse)
    folder.notes.push(
      "Keep a copy of this folder in a safe place. Without backup.key, no backup can be restored.",
    );
  folder.notes.push(...memberNotes(members, options));
  writeMachineFiles(folder);
}

const memberNotes = ({ size }: MemberList, { removed }: InitOptions): string[] => [
  ...(size % 2 === 0 ? [`${size} members survive no more losses than ${size - 1}.`] : []),
  ...(removed.length > 0
    ? [`Afterwards run systemctl disable --now etcd on ${removed.join(", ")}.`]
    : []),
];

/** The pattern's members and store are examples. */
const withoutExamples = (pattern: string): string =>
  withVariables(pattern, {
    ETCD_INITIAL_CLUSTER: "",
    [backup("s3-endpoint")]: "",
    [backup("s3-bucket")]: "",
  });

function changedMembers(before: MemberList, { machines, removed }: InitOptions): MemberList {
  const members = new Map(before);
  const given = machines.map(parseMachine);
  const [model = "https://host:2380"] = [...before.values()].flat();
  for (const [at, { name, host }] of given.entries()) {
    if (name.toLowerCase() === "root")
      refuse("root.key is the administrator's key; choose another name");
    if (given.slice(0, at).some((one) => one.name === name) || removed.includes(name))
      refuse(`${name} is named twice`);
    const { protocol, port } = new URL(members.get(name)?.[0] ?? model);
    if (!members.has(name) || hostOf(members.get(name)!) !== host)
      members.set(name, [`${protocol}//${host}:${port}`]);
  }
  for (const name of removed) members.delete(name);
  if (members.size === 0)
    refuse("name the machines, such as: quorate init m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3");
  const all = [...members];
  for (const [at, [name, urls]] of all.entries()) {
    for (const [other, others] of all.slice(0, at)) {
      if (others[0] === urls[0]) refuse(`${other} and ${name} would both be at ${hostOf(urls)}`);
      if (other.toLowerCase() === name.toLowerCase())
        refuse(`${other} and ${name} differ only in case`);
    }
  }
  return members;
}

function changedSettings(old: Variables, { flags, credentials, storeCa }: InitOptions): Variables {
  const changes: Record<string, string | undefined> = {};
  for (const [flag, value] of flags) {
    if (!flagTable.has(flag)) refuse(`a member has no flag --${flag}`);
    if (["name", "initial-cluster", "force-new-cluster", "config-file"].includes(flag))
      refuse(`--${flag} is no setting for all machines`);
    if (
      /(?:^|-)dir$/.test(flag) &&
      value !== "" &&
      !(posix.isAbsolute(value) && /^[\w./@+-]+$/.test(value))
    )
      refuse(`${flag} must be an absolute path of letters, digits and ._@+-, not "${value}"`);
    changes[variableOf(flag)] = value || undefined;
  }
  const wanted = { ...old, ...changes };
  const defaults: Record<string, string | undefined> = {};
  if (hasStore(wanted) && !hasStore(old)) {
    // A setup that gets its first store gets the pattern's settings for it.
    for (const [name, value] of Object.entries(
      variablesIn(withoutExamples(shippedFile("production/etcd.conf"))),
    )) {
      if (!name.startsWith(backup(""))) continue;
      const isUnused = name.startsWith(backup("s3-")) && Boolean(wanted[backup("dir")]);
      defaults[name] = isUnused ? undefined : old[name] || value || undefined;
    }
  }
  if (changes[backup("s3-instance-role")] === "true")
    defaults[backup("s3-credentials-file")] = undefined;
  if (credentials !== undefined)
    defaults[backup("s3-credentials-file")] =
      old[backup("s3-credentials-file")] ?? "/etc/etcd/s3.credentials";
  if (storeCa !== undefined)
    defaults[backup("s3-endpoint-ca")] = old[backup("s3-endpoint-ca")] ?? "/etc/etcd/s3-ca.crt";
  const all = Object.entries({ ...defaults, ...changes });
  return Object.fromEntries(all.filter(([name, value]) => old[name] !== value));
}

/** A secret that the settings in use name already is never made anew. */
function writeSecrets(
  folder: SetupFolder,
  variables: Variables,
  inUse: Variables,
  options: InitOptions,
): void {
  const nameOf = (variable: string): string => posix.basename(variables[variable] ?? "");
  const isDue = (variable: string): boolean =>
    nameOf(variable) !== "" && inUse[variable] === undefined && !folder.has(nameOf(variable));
  const [key, password] = [backup("encryption-key-file"), "ETCD_QUORATE_ROOT_PASSWORD_FILE"];
  if (isDue(key)) folder.write(nameOf(key), `${randomBytes(32).toString("hex")}\n`);
  if (isDue(password)) folder.write(nameOf(password), `${randomBytes(16).toString("hex")}\n`);
  const [credentials, storeCa] = [backup("s3-credentials-file"), backup("s3-endpoint-ca")];
  if (options.credentials !== undefined) folder.edit(nameOf(credentials), options.credentials);
  if (options.storeCa !== undefined) folder.edit(nameOf(storeCa), options.storeCa);
  if (isDue(credentials))
    refuse(
      "give the store's key: --s3-access-key and --s3-secret-key, --s3-credentials-file, or --s3-instance-role",
    );
}

async function writeCertificates(
  folder: SetupFolder,
  members: MemberList,
  isInUse: boolean,
): Promise<void> {
  if (!folder.has("ca.crt")) {
    if (
      isInUse ||
      folder.has("ca.key") ||
      [...members.keys()].some((name) => folder.has(`${name}.crt`))
    )
      refuse(`${folder.path} has lost its ca.crt. Copy it back, from /etc/etcd of a machine`);
    const { cert, key } = await createAuthority();
    folder.write("ca.key", key);
    folder.write("ca.crt", cert);
  }
  for (const [name, urls] of members) {
    const last = certificateOf(folder, name);
    if (last !== undefined && last.x509.subjectAltName === undefined)
      refuse(`${name}.crt is not a member's certificate; choose another name for the machine`);
    if (last === undefined || whyNotValidFor(last.names, hostOf(urls)) !== undefined)
      await issueInto(folder, name, memberIdentity(folder, name, hostOf(urls)));
  }
  if (administratorOf(folder) === undefined && !folder.has("root.key"))
    await issueInto(folder, "root", {
      subject: { commonName: "root" },
      usages: ["clientAuth"],
      hosts: [],
    });
}

/** The name of root's certificate, which is admin.crt in older setups. */
const administratorOf = (folder: SetupFolder): string | undefined =>
  folder.has("root.crt")
    ? "root"
    : [...issuedIn(folder)].find(([, { names }]) => names.commonName === "root")?.[0];

/** Writes admin.env, prometheus.yml and the alerts. In existing ones it changes only the list of members. */
function writeOperatorFiles(folder: SetupFolder, settings: string, before: string): void {
  const listsOf = (text: string) => ({
    endpoints: [...urlsOf(text, "ETCD_ADVERTISE_CLIENT_URLS").values()],
    targets: [...urlsOf(text, "ETCD_LISTEN_METRICS_URLS").values()].map((url) => new URL(url).host),
  });
  const [now, then] = [listsOf(settings), listsOf(before)];
  const update = (
    name: string,
    list: keyof typeof now,
    place: RegExp,
    text: string,
    fresh = (pattern: string) => pattern,
  ): void => {
    const existing = folder.read(name);
    if (existing !== undefined && String(now[list]) === String(then[list])) return;
    const pattern = existing ?? fresh(shippedFile(`production/${name}`));
    const found = place.exec(pattern)?.[0];
    const entries = (found ?? "").split(",").map((entry) => entry.replaceAll(/["'\s]/g, ""));
    // A list with entries of the operator's own is not ours to replace.
    if (
      found !== undefined &&
      (existing === undefined ||
        entries.every((one) => [...then[list], ...now[list]].includes(one)))
    )
      folder.write(
        name,
        pattern.replace(place, () => text),
      );
    else folder.notes.push(`Put these into ${join(folder.path, name)} yourself: ${text}`);
  };
  const administrator = administratorOf(folder) ?? "root";
  update("admin.env", "endpoints", /(?<=ETCDCTL_ENDPOINTS=)\S+/, now.endpoints.join(), (pattern) =>
    pattern.replaceAll("/root.", `/${administrator}.`),
  );
  if (now.targets.length === 0) return;
  update(
    "prometheus.yml",
    "targets",
    /(?<=job_name: etcd\s+static_configs:\s+- targets: \[).*(?=\])/,
    now.targets.map((one) => `"${one}"`).join(", "),
  );
  for (const name of ["cluster-alerts.yml", "backup-alerts.yml"])
    if (!folder.has(name)) folder.write(name, shippedFile(name));
}
