// Reads the flags and the AWS environment variables that configure S3 storage.
import { createSecureContext, rootCertificates, type SecureContext } from "node:tls";
import { isDiskError } from "../io/host/index.ts";
import { systemPool } from "../io/http/index.ts";
import { readDuration, readLines, readText, refuse, type Settings } from "./flag-values.ts";
import {
  amazonUrl,
  containerRole,
  instanceRole,
  RoleCredentials,
  type RoleOptions,
  type RoleSource,
  webIdentity,
} from "./store/role-credentials.ts";
import {
  type AwsEnvironment,
  configuredEndpoint,
  configuredRegion,
  type CredentialProvider,
  givenKeys,
  sharedKeys,
} from "./store/s3-credentials.ts";
import { regionPattern, type S3Options } from "./store/s3-store.ts";

/** Matches `s3.eu-west-1.amazonaws.com` and its older, dual-stack, FIPS and VPC forms. */
const amazonHost =
  /(?:^|\.)s3(?:-fips)?(?:\.dualstack)?[.-]([a-z]+(?:-[a-z]+)+-\d+)\.(?:vpce\.)?amazonaws\.(?:com|com\.cn|eu)$/;

/** Checks the flags and reads the files that they name. It sends no request. */
export function readS3Options(settings: Settings): S3Options {
  const { text, host } = settings;
  const [bucket, folder] = [text("s3-bucket"), text("s3-folder")];
  if (!/^\w[\w.-]*$/.test(bucket)) refuse(settings, "s3-bucket", "the name of a bucket");
  if (/(^|\/)\.\.?(\/|$)/.test(folder))
    refuse(settings, "s3-folder", 'a path without "." and ".."');
  const lookup = text("s3-bucket-lookup-type").toLowerCase();
  if (!["auto", "dns", "path"].includes(lookup))
    refuse(settings, "s3-bucket-lookup-type", "auto, dns or path");
  const aws = awsEnvironment(settings);
  const given = readEndpoint(settings, aws);
  const region =
    text("s3-region") ||
    amazonHost.exec(given?.hostname ?? "")?.[1] ||
    aws.variable("AWS_REGION") ||
    aws.variable("AWS_DEFAULT_REGION") ||
    configuredRegion(aws) ||
    undefined;
  if (region !== undefined && !regionPattern.test(region))
    throw new Error(`${JSON.stringify(region)} is not a valid region name`);
  // Without an endpoint or a region, there is no reason to assume that the bucket is on AWS.
  if (given === undefined && region === undefined) throw badEndpoint(settings);
  const endpoint = given ?? new URL(amazonUrl("s3", region));
  const suitsDns =
    /\.amazonaws\.(com|com\.cn|eu)$/.test(endpoint.hostname) && /^[a-z\d-]+$/.test(bucket);
  const timeoutMs = readDuration(settings, "s3-timeout");
  const tls = tlsOf(settings, aws, endpoint);
  return {
    endpoint,
    bucket,
    folder,
    isBucketInHost: lookup === "dns" || (lookup === "auto" && suitsDns),
    region: region ?? "us-east-1",
    credentials: chooseCredentials(settings, { ...aws, timeoutMs, tls: tls.ofRole }, region),
    uploadHeaders: encryptionHeaders(settings),
    clock: host.clock,
    timeoutMs,
    tls: tls.ofStore,
  };
}

/**
 * Both the storage and the token service are verified against the system's CAs and `AWS_CA_BUNDLE`.
 * A CA file for the storage replaces those for the storage. It is also trusted for the token
 * service, because MinIO and Ceph serve that themselves.
 */
function tlsOf(
  settings: Settings,
  { variable, exists }: AwsEnvironment,
  endpoint: URL,
): { ofStore: S3Options["tls"]; ofRole: RoleOptions["tls"] } {
  const read = (file: string): string[] =>
    file === "" ? [] : [readLines(settings, file).join("\n")];
  const [own, bundle] = [read(settings.text("s3-endpoint-ca")), read(variable("AWS_CA_BUNDLE"))];
  // Node trusts these by default, and only warns if the file is missing.
  const extra = variable("NODE_EXTRA_CA_CERTS");
  const nodeRoots = (): string[] => [
    ...rootCertificates,
    ...read(extra && exists(extra) ? extra : ""),
  ];
  // Parsing all roots is slow, so defer it to the first request, which a member makes on another
  // thread.
  let [all, pinned]: (SecureContext | undefined)[] = [];
  const allRoots = (): SecureContext =>
    (all ??= createSecureContext({
      ca: [...new Set([...own, ...bundle, ...systemPool(), ...nodeRoots()])],
      allowPartialTrustChain: true,
    }));
  const verifies = settings.text("s3-skip-ssl-verify") !== "true";
  return {
    ofStore: () => ({
      secureContext:
        own.length === 0
          ? allRoots()
          : (pinned ??= createSecureContext({ ca: own, allowPartialTrustChain: true })),
      rejectUnauthorized: verifies,
    }),
    ofRole: (url) => () => ({
      secureContext: allRoots(),
      rejectUnauthorized: verifies || new URL(url).host !== endpoint.host,
    }),
  };
}

/** Throws if the S3 keys that the flags or variables give, or their file, are invalid. */
export function checkS3Keys(settings: Settings): void {
  givenKeys(settings.text, awsEnvironment(settings));
}

function awsEnvironment(settings: Settings): AwsEnvironment {
  const { environment, host } = settings;
  const exists = (path: string): boolean => {
    try {
      return host.disk.stat(path) !== undefined;
    } catch (error) {
      // A service often runs with a home directory that it is not allowed to read.
      if (isDiskError(error, "EACCES") || isDiskError(error, "ENOTDIR")) return false;
      throw error;
    }
  };
  return {
    clock: host.clock,
    variable: (name) => environment[name]?.trim() ?? "",
    readLines: (path) => readLines(settings, path),
    readText: (path) => readText(settings, path),
    exists,
  };
}

function chooseCredentials(
  { text, prefix }: Settings,
  aws: RoleOptions,
  region: string | undefined,
): CredentialProvider {
  const cached = (source: RoleSource | undefined): CredentialProvider | undefined =>
    source && new RoleCredentials(source, aws.clock);
  const provider =
    givenKeys(text, aws) ??
    cached(webIdentity(aws, region)) ??
    sharedKeys(aws) ??
    cached(containerRole(aws)) ??
    cached(text("s3-instance-role") === "true" ? instanceRole(aws) : undefined);
  if (provider !== undefined) return provider;
  throw new Error(
    "the S3 storage needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, " +
      "specify a credentials file, assign a role to the pod or task, " +
      `or add --${prefix}s3-instance-role`,
  );
}

function encryptionHeaders(settings: Settings): Record<string, string> {
  const keyId = settings.text("s3-sse-kms-key-id");
  const kind = settings.text("s3-sse") || (keyId && "aws:kms");
  if (!["", "AES256", "aws:kms", "aws:kms:dsse"].includes(kind))
    refuse(settings, "s3-sse", "AES256, aws:kms or aws:kms:dsse");
  if (keyId !== "" && kind === "AES256")
    refuse(settings, "s3-sse", "aws:kms or aws:kms:dsse when a KMS key is set");
  if (!/^[!-~]*$/.test(keyId))
    refuse(settings, "s3-sse-kms-key-id", "the ID, ARN or alias of a key");
  return {
    ...(kind !== "" && { "x-amz-server-side-encryption": kind }),
    ...(keyId !== "" && { "x-amz-server-side-encryption-aws-kms-key-id": keyId }),
  };
}

function readEndpoint(settings: Settings, aws: AwsEnvironment): URL | undefined {
  const [{ text }, { variable }] = [settings, aws];
  const given =
    text("s3-endpoint") ||
    variable("AWS_ENDPOINT_URL_S3") ||
    variable("AWS_ENDPOINT_URL") ||
    configuredEndpoint(aws);
  if (given === "") return undefined;
  const url = given.includes("://")
    ? given
    : `${text("s3-insecure") === "true" ? "http" : "https"}://${given}`;
  if (/^https?:\/\/[^/@?#]+\/?$/i.test(url) && URL.canParse(url)) return new URL(url);
  throw badEndpoint(settings);
}

/** The error does not quote the value, because it may contain a password. */
const badEndpoint = ({ prefix }: Settings): Error =>
  new Error(
    `--${prefix}s3-endpoint must be HOST[:PORT] or http[s]://HOST[:PORT]; ` +
      "for Amazon S3, you only need to set the region",
  );
