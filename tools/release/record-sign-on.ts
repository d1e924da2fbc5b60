// Records people who sign in with a provider, their request and its approval, and a terminal's login.
// test/released/README.md describes the files.
import assert from "node:assert/strict";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { longTimeouts, run } from "../../test/e2e/command.ts";
import { freePorts } from "../../test/e2e/server-process.ts";
import { ann, providersText } from "../../test/sign-on/company.ts";
import { callbackOf, TestProvider } from "../../test/sign-on/oidc-provider.ts";
import { installedCommands, packFolder, startInstalled } from "./installed.ts";

const lifetimeSeconds = 3600;
const prod = ["--app=shop", "--env=prod"];
const roles = { ann: "developer", bob: "releaser", eve: "viewer" };

/** Runs `quorate login`, and plays Ann's browser. */
async function signIn(installed: string, endpoint: string, stateHome: string): Promise<void> {
  const visits: Promise<Response>[] = [];
  const args = ["login", `--endpoints=${endpoint}`, ...longTimeouts];
  const { code, stderr } = await run(join(installed, "bin/quorate"), args, {
    environment: { XDG_STATE_HOME: stateHome, BROWSER: "/bin/true" },
    onOutput(text) {
      const url = /visit\s+(http\S+)/.exec(text)?.[1];
      if (url !== undefined) visits.push(callbackOf(url, ann).then(fetch));
    },
  });
  await Promise.all(visits);
  assert.equal(code, 0, stderr);
}

export async function recordSignOn({
  installed,
  folder,
  scratch,
}: Record<"installed" | "folder" | "scratch", string>): Promise<void> {
  using provider = await TestProvider.start(lifetimeSeconds);
  const providers = join(folder, "providers.yaml");
  writeFileSync(providers, providersText(provider.issuer));
  await using server = await startInstalled(installed, await freePorts(2), [
    `--quorate-auth-providers=${providers}`,
  ]);
  const { quorate, request } = installedCommands(installed, server);
  const tokenFlagOf = async (person: string): Promise<string> => {
    writeFileSync(join(scratch, person), await provider.tokenOf(`${person}@example.com`));
    return `--token-file=${join(scratch, person)}`;
  };
  await quorate("app", "create", "shop", "--env=prod");
  await quorate("ctl", "user", "add", "root:pw");
  await quorate("ctl", "user", "grant-role", "root", "root");
  await quorate("ctl", "auth", "enable");
  for (const [person, role] of Object.entries(roles)) {
    const grant = ["app", "grant", "shop", `sso/${person}@example.com`, `--as=${role}`];
    await quorate(...grant, "--env=prod", "--yes", "--user=root:pw");
  }
  const named = await request("set", "pool=20", ...prod, await tokenFlagOf("ann"));
  await quorate("request", "approve", ...named, await tokenFlagOf("bob"));
  const stateHome = join(scratch, "login");
  await signIn(installed, server.endpoint, stateHome);
  copyFileSync(join(stateHome, "quorate/logins.json"), join(folder, "logins.state"));
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "sign-on.tar.gz"));
}
