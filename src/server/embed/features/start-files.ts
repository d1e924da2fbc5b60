// Rereads the files that startup needs, so that a mistake in one is reported before the next
// restart fails.
import { accessSync, constants, readFileSync, statSync } from "node:fs";
import { memberFlagPrefix } from "../../../backup/flags/index.ts";
import { errorText } from "../../../base/index.ts";
import { redactValue } from "../../../io/host/index.ts";
import { nodeHost } from "../../../io/host/node/index.ts";
import {
  noTls,
  type PeerFailures,
  refusalsByPeers,
  tlsFileEnds,
  type TlsFileProblem,
  trustedFingerprints,
  unusableTlsFiles,
} from "../../../io/http/index.ts";
import { type Config, configFileReader, configFrom } from "../../config/index.ts";
import type { FileProblem, StartFiles } from "../../metrics/index.ts";
import type { Security } from "../listen/security.ts";
import { FileProbe, type NamedFile } from "./file-probe.ts";
import { readRootPassword } from "./root-password.ts";

const clientFlag = (file: string): string => (file === "crl-file" ? "client-crl-file" : file);
const peerFlag = (file: string): string => `peer-${file}`;
const keyOf = ({ flag, reason }: FileProblem): string => `${flag} ${reason}`;

export async function watchStartFiles(
  config: Config,
  security: Security,
  failures: PeerFailures,
): Promise<StartFiles> {
  const { listenClientUrls, listenClientHttpUrls, listenMetricsUrls } = config;
  const urls = [...listenClientUrls, ...listenClientHttpUrls, ...listenMetricsUrls];
  const client = urls.some(({ scheme }) => scheme.endsWith("s")) ? security.client : noTls;
  const { peer } = security;
  const readers = await otherReaders(config);
  const hosts = config.advertisePeerUrls.flatMap(({ scheme, host }) =>
    scheme === "https" ? host : [],
  );
  const named = (problems: TlsFileProblem[], flagOf: typeof peerFlag, effect: Effect) =>
    problems.map(({ file, reason }) => ({ flag: flagOf(file), effect, reason }));
  const refusals = (): FileProblem[] => {
    try {
      return hosts.length === 0
        ? []
        : named(refusalsByPeers(peer, hosts, Date.now()), peerFlag, "refused");
    } catch {
      // The file is reported as unusable.
      return [];
    }
  };
  // Problems that already existed at startup evidently do not prevent a start. A peer may also have
  // different rules than this member, such as an allow list that names only the others. So these
  // problems are reported only while handshakes fail.
  const [failedAtStart, refusedAtStart] = [unreadable(readers), refusals()];
  const since = (atStart: FileProblem[], now: FileProblem[]): FileProblem[] =>
    now.filter((problem) => !atStart.map(keyOf).includes(keyOf(problem)));
  const probe = new FileProbe(filesOf(config));
  const problems = briefly(probe, () => {
    const all = [
      ...named(unusableTlsFiles(client), clientFlag, "unusable"),
      ...named(unusableTlsFiles(peer), peerFlag, "unusable"),
      ...since(failedAtStart, unreadable(readers)),
      ...since(failures.recent.length > 0 ? [] : refusedAtStart, refusals()),
    ];
    return [...new Map(all.map((problem) => [keyOf(problem), problem])).values()];
  });
  return {
    prepare: () => probe.check(),
    problems: () =>
      probe.hung === undefined
        ? problems()
        : [{ flag: probe.hung.flag, effect: "unusable", reason: "the file does not respond" }],
    authorities: briefly(probe, () => trustedFingerprints(client, peer)),
    ends: briefly(probe, () => [
      ...tlsFileEnds(client).map(({ file, endMs }) => ({ flag: clientFlag(file), endMs })),
      ...tlsFileEnds(peer).map(({ file, endMs }) => ({ flag: peerFlag(file), endMs })),
    ]),
  };
}

/** Parsing keys takes milliseconds, so a flood of scrapes must not do it each time. */
const keptMs = 250;

/** Caches the result of `compute` for `keptMs`, and for as long as a file hangs. */
function briefly<Item>(probe: FileProbe, compute: () => Item[]): () => Item[] {
  let kept = { items: [] as Item[], untilMs: -Infinity };
  return () => {
    if (probe.hung === undefined && performance.now() >= kept.untilMs)
      kept = { items: compute(), untilMs: performance.now() + keptMs };
    return kept.items;
  };
}

const tlsFlags = [
  "cert-file",
  "key-file",
  "client-cert-file",
  "client-key-file",
  "trusted-ca-file",
];
const fileFlags = [
  ...tlsFlags,
  ...tlsFlags.map(peerFlag),
  "client-crl-file",
  "peer-crl-file",
  "config-file",
  "quorate-root-password-file",
  "quorate-auth-providers",
  "quorate-backup-encryption-key-file",
  "quorate-backup-s3-credentials-file",
  "quorate-backup-s3-endpoint-ca",
];

const tokenKeysOf = ({ settings }: Config): string[] =>
  Array.from(
    (settings.get("auth-token") ?? "").matchAll(/,(?:pub|priv)-key=([^,]+)/g),
    ([, path]) => path!,
  );

/** The files that a scrape reads. Opening a pipe again would wait for another writer. */
function filesOf(config: Config): NamedFile[] {
  const files = [
    ...fileFlags.map((flag) => ({ flag, path: config.settings.get(flag) ?? "" })),
    ...tokenKeysOf(config).map((path) => ({ flag: "auth-token", path })),
  ];
  return files.filter(({ path }) => path !== "" && !isPipe(path));
}

function isPipe(path: string): boolean {
  try {
    return statSync(path).isFIFO();
  } catch {
    // The file may appear later.
    return false;
  }
}

type Effect = FileProblem["effect"];
type Reader = readonly [flag: string, read: () => unknown];

const unreadable = (readers: readonly Reader[]): FileProblem[] =>
  readers.flatMap(([flag, read]) => {
    try {
      read();
      return [];
    } catch (error) {
      // A parser's further lines quote the file, which may hold secrets.
      const [line = ""] = errorText(error).split("\n", 1);
      return { flag, effect: "unusable", reason: redactValue("", line) };
    }
  });

/**
 * The files other than those for TLS. The limits file is left out, because it has its own metric.
 */
async function otherReaders(config: Config): Promise<Reader[]> {
  const { settings, rootPasswordFile, backup, authProvidersFile } = config;
  const opens = (flag: string, path = settings.get(flag) ?? ""): Reader[] =>
    path === "" ? [] : [[flag, () => accessSync(path, constants.R_OK)]];
  const path = settings.get("config-file") ?? "";
  // A pipe cannot be read twice.
  const isFile = path !== "" && statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  const readConfig = isFile ? await configFileReader(path) : undefined;
  return [
    ["quorate-root-password-file", () => readRootPassword(rootPasswordFile)],
    ["config-file", () => readConfig && configFrom(readConfig())],
    ...(backup === undefined ? [] : await backupReaders(backup)),
    ...(authProvidersFile === "" ? [] : [await providersReader(authProvidersFile)]),
    ...opens("quorate-backup-s3-endpoint-ca"),
    ...tokenKeysOf(config).flatMap((file) => opens("auth-token", file)),
  ];
}

/** The backup's code is loaded only if a flag enables it. */
async function backupReaders(flags: NonNullable<Config["backup"]>): Promise<Reader[]> {
  const { checkS3Keys, readEncryptionKeys } = await import("../../../backup/index.ts");
  const text = (name: string): string => flags[name]!;
  const settings = { text, prefix: memberFlagPrefix, environment: process.env, host: nodeHost };
  return [
    ["quorate-backup-encryption-key-file", () => readEncryptionKeys(settings)],
    ["quorate-backup-s3-credentials-file", () => checkS3Keys(settings)],
  ];
}

async function providersReader(path: string): Promise<Reader> {
  const { parseProvidersFile } = await import("../../../io/providers-file/index.ts");
  return ["quorate-auth-providers", () => parseProvidersFile(readFileSync(path, "utf8"))];
}
