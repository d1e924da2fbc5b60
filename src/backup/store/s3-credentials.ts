// The credentials for an S3 store. They come from flags, a file or variables, never from the network.
import type { FlagText } from "../flags/index.ts";

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** Flags come first, then the file that a flag names, then variables, then the file that a variable names. */
export function readCredentials(
  text: FlagText,
  environment: Environment,
  readLines: (path: string) => string[],
): S3Credentials {
  const variable = (name: string): string => environment[name]?.trim() ?? "";
  const accessKeyId = text("s3-access-key") || variable("AWS_ACCESS_KEY_ID");
  const file =
    text("s3-credentials-file") || (accessKeyId ? "" : variable("AWS_SHARED_CREDENTIALS_FILE"));
  if (file !== "" && text("s3-access-key") === "") {
    return profileOf(readLines(file), { file, profile: variable("AWS_PROFILE") || "default" });
  }
  const secretAccessKey = text("s3-secret-key") || variable("AWS_SECRET_ACCESS_KEY");
  if (accessKeyId === "" || secretAccessKey === "") {
    throw new Error(
      "the S3 store needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, " +
        "or name a credentials file",
    );
  }
  const sessionToken = text("s3-session-token") || variable("AWS_SESSION_TOKEN");
  return { accessKeyId, secretAccessKey, sessionToken };
}

function profileOf(
  lines: readonly string[],
  { file, profile }: { file: string; profile: string },
): S3Credentials {
  const values = new Map<string, string>();
  let section = "default";
  for (const line of lines) {
    section = /^\[\s*(?:profile\s+)?(.*?)\s*\]/.exec(line)?.[1] ?? section;
    const [, name = "", value = ""] = /^(\w+)\s*=\s*"?([^\s"]*)/.exec(line) ?? [];
    if (section.toLowerCase() === profile.toLowerCase()) values.set(name.toLowerCase(), value);
  }
  const needed = (name: string): string => {
    const value = values.get(name);
    if (!value) throw new Error(`${file} has no ${name} in the profile [${profile}]`);
    return value;
  };
  return {
    accessKeyId: needed("aws_access_key_id"),
    secretAccessKey: needed("aws_secret_access_key"),
    sessionToken: values.get("aws_session_token") ?? "",
  };
}
