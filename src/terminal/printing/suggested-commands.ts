// A command that we suggest must reach the same cluster when it is pasted. Secrets are never repeated.
import { shellLine, tryParseEndpoint, variableOfFlag } from "../../base/index.ts";
import type { Call } from "../../io/command-line/index.ts";

const connectionFlags = [
  "endpoints",
  "discovery-srv",
  "discovery-srv-name",
  "insecure-discovery",
  "insecure-transport",
  "insecure-skip-tls-verify",
  "cacert",
  "cert",
  "key",
  "user",
  "token-file",
];

const storageFlags = [
  "dir",
  "s3-endpoint",
  "s3-bucket",
  "s3-folder",
  "s3-region",
  "s3-bucket-lookup-type",
  "s3-credentials-file",
  "s3-instance-role",
  "s3-sse",
  "s3-sse-kms-key-id",
  "s3-endpoint-ca",
  "s3-skip-ssl-verify",
  "s3-insecure",
  "encryption-key-file",
];

const withoutUrlLogins = (text: string): string => text.replaceAll(/(?<=:\/\/)[^/]*@/g, "");

/** Invalid endpoints are left out, because it is unknown which part of one is a password. */
const withoutLogins = (name: string, text: string): string =>
  name === "endpoints"
    ? text
        .split(",")
        .flatMap((item) => tryParseEndpoint(item.trim())?.text ?? [])
        .join(",")
    : withoutUrlLogins(text);

/** Returns the flag as the user set it, or nothing if it was not set. */
export function repeatedFlag({ flags }: Call, name: string): string[] {
  const flag = flags.get(name);
  if (flag?.isChanged !== true) return [];
  if (name === "user") return [`--user=${flag.text.split(":")[0]}`];
  const text = name === "endpoints" ? flags.strings(name).join(",") : flag.text;
  return [text === "true" ? `--${name}` : `--${name}=${withoutLogins(name, text)}`];
}

export const repeatedStorageFlags = (call: Call): string[] =>
  storageFlags.flatMap((name) => repeatedFlag(call, name));

/** Adds the connection settings of `call` to a command. `key` is its last argument, and may begin with a dash. */
export function suggestedCommand(
  call: Call,
  command: readonly string[],
  { key, flags = [] }: { readonly key?: string; readonly flags?: readonly string[] } = {},
): string {
  const variables: string[] = [];
  const words = [...flags];
  for (const name of connectionFlags) {
    // A variable may have been set for one command only. It cannot become a flag, because setting both is an error.
    const variable = variableOfFlag(name, "ETCDCTL");
    const value = call.environment[variable];
    if (!value) words.push(...repeatedFlag(call, name));
    else if (name !== "user" || !value.includes(":"))
      variables.push(`${variable}=${shellLine([withoutLogins(name, value)])}`);
  }
  if (command[1] === "backup") words.push(...repeatedStorageFlags(call));
  if (key?.startsWith("-") === true) words.push("--", key);
  else if (key !== undefined) words.unshift(key);
  return [...variables, shellLine([...command, ...words])].join(" ");
}

/** Completes each command in backticks, except for those that act on a machine instead of a cluster. */
export const withConnection = (call: Call, advice: string): string =>
  advice.replaceAll(
    /(?<=`)(?:quorate|etcdctl) (?!certs|install|recover)[\w .-]+(?=`)/g,
    (command) => suggestedCommand(call, command.split(" ")),
  );
