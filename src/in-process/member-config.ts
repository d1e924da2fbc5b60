// The configuration of a member that shares its process with a program.
import { isAbsolute, resolve } from "node:path";
import type { Config } from "../server/config/index.ts";
import { embeddedConfig } from "../server/embed/index.ts";

/** Not every flag that ends in `-key` is a path: those for S3 hold the keys themselves. */
const pathFlags =
  /-(?:dir|file|cert|cacert|ca)$|^(?:discovery|quorate-console(?:-https)?)-key$|^quorate-audit-log$/;
const tokenKeyPaths = /(?<=,(?:pub|priv)-key=)[^,]+/g;
const namedLogOutputs = /^(?:default|stderr|stdout|systemd\/journal|file:\/\/.*)$/;

/** Makes the paths absolute, because the program may change its working directory later. */
export async function memberConfig(flags: Parameters<typeof embeddedConfig>[0]): Promise<Config> {
  const absolute = (path: string): string =>
    path === "" || isAbsolute(path) ? path : resolve(path);
  const config = await embeddedConfig(flags, {
    name: "startServer",
    defaults: { "log-level": "error" },
    rewrite: (name, value) => {
      if (name === "auth-token") return value.replaceAll(tokenKeyPaths, absolute);
      return pathFlags.test(name) ? absolute(value) : value;
    },
  });
  const logOutputs = config.logOutputs.map((output) =>
    namedLogOutputs.test(output) ? output : absolute(output),
  );
  // The default data directory is not the value of a flag.
  return { ...config, dataDirectory: absolute(config.dataDirectory), logOutputs };
}

/**
 * Returns the URLs at which the program reaches its member. A configuration file may set only the
 * listening URLs. The advertised ones then have their default, where another server may listen.
 */
export function endpointsOf({ given, advertiseClientUrls, listenClientUrls }: Config): string[] {
  if (given.has("advertise-client-urls")) return advertiseClientUrls.map(({ text }) => text);
  return listenClientUrls.map(({ text, scheme, host, port }) =>
    ["0.0.0.0", "::", ""].includes(host) ? `${scheme}://localhost:${port}` : text,
  );
}
