// Bitnami's image also takes settings from ETCD_CFG_* variables and from a mounted file. Ignoring them
// could turn TLS or auth off.
import type { Disk } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";

/** Throws for each such variable whose setting is not given in one of etcd's own ways. */
export function checkBitnamiVariables(
  { given }: Pick<Config, "given">,
  environment: Readonly<Record<string, string | undefined>>,
): void {
  const ignored = Object.entries(environment).flatMap(([name, value]) => {
    const flag = /^ETCD_CFG_(.+)/.exec(name)?.[1]?.toLowerCase().replaceAll("_", "-");
    return flag === undefined || !value || given.has(flag) ? [] : name;
  });
  if (ignored.length === 0) return;
  throw new Error(
    `only Bitnami's image reads ${ignored.join(", ")}. Use etcd's own variables, ` +
      "such as ETCD_CERT_FILE for ETCD_CFG_CERT_FILE, or remove them (docs/reference/bitnami.md)",
  );
}

const bitnamiFile = "/opt/bitnami/etcd/conf/etcd.yaml";

/** For a server without a configuration file. Throws if Bitnami's is mounted. */
export function checkBitnamiFile(disk: Pick<Disk, "stat">): void {
  if (disk.stat(bitnamiFile) === undefined) return;
  throw new Error(
    `only Bitnami's image reads ${bitnamiFile} by itself. Set ETCD_CONFIG_FILE to it, or do not mount it`,
  );
}
