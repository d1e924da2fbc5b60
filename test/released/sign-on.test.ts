// The people, the providers' file, the providers' keys and the login that a release stored keep their meaning.
// The recorded provider is gone and its tokens have expired, so the copies get a new address, time and token.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { Workspace } from "../centre/commands/render-workspace.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { succeeds } from "../sign-on/company.ts";
import { TestProvider } from "../sign-on/oidc-provider.ts";
import { connectWithToken } from "../sign-on/test-issuer.ts";
import { outputOf } from "../support/quorate.ts";
import { connectTo, eventsIn, type Release, releasesSince, unpack } from "./released-data.ts";

const lifetimeSeconds = 3600;
const [ann, bob, eve] = ["ann@example.com", "bob@example.com", "eve@example.com"];

/** Gives a recorded text the address of this provider, and the present time. */
function renewed(text: string, release: Release, { issuer }: TestProvider): string {
  const recorded = /issuer: (\S+)/.exec(release.text("providers.yaml"))![1]!;
  return text
    .replaceAll(new RegExp(`${recorded}\\b`, "g"), issuer)
    .replace(/(?<="(?:fetchedWallMs|receivedMs)": ?)[\d.]+/, String(Date.now()));
}

function startWith(release: Release, provider: TestProvider, space: Workspace) {
  space.write("providers.yaml", renewed(release.text("providers.yaml"), release, provider));
  return ServerProcess.start({
    kind: "quorate",
    flags: ["--name=r", `--quorate-auth-providers=${space.path("providers.yaml")}`],
    async prepare({ dataDirectory }) {
      await unpack(release.path("sign-on.tar.gz"), dataDirectory);
      if (!provider.isDown) return;
      const keys = join(dataDirectory, "member/provider-keys.json");
      writeFileSync(keys, renewed(readFileSync(keys, "utf8"), release, provider));
    },
  });
}

for (const release of releasesSince("0.11.0")) {
  test(`the people of ${release.version} keep their roles, and are named as authors`, async () => {
    using provider = await TestProvider.start(lifetimeSeconds);
    await using space = new Workspace("");
    await using server = await startWith(release, provider, space);
    await using viewer = connectWithToken(server.endpoint, await provider.tokenOf(eve));
    assert.equal((await viewer.get("shop/prod/pool"))?.text, "20");
    await assert.rejects(viewer.put("shop/prod/pool", "30"), /permission denied/);
    await using releaser = connectWithToken(server.endpoint, await provider.tokenOf(bob));
    await releaser.put("shop/prod/other", "1");
    const history = await outputOf(viewer, "history", "shop/prod/pool", "--user=root:pw");
    assert.match(history, /by sso\/bob@example\.com/);
    const reasons = [
      { verb: "Requested", name: `sso/${ann}`, isVerified: true },
      { verb: "Approved", name: `sso/${bob}`, isVerified: true },
    ];
    assert.partialDeepStrictEqual(eventsIn(await outputOf(viewer, "events", "--user=root:pw")), [
      { kind: "request", action: "opened", author: `sso/${ann}` },
      { kind: "decision", action: "approved", author: `sso/${bob}`, reasons },
    ]);
  });

  test(`a login of ${release.version} still signs its person in`, async () => {
    using provider = await TestProvider.start(lifetimeSeconds);
    await using space = new Workspace("");
    await using server = await startWith(release, provider, space);
    const token = await provider.tokenOf(ann);
    const logins = renewed(release.text("logins.state"), release, provider)
      .replace(/(?<="endpoints": \[\s*"http:\/\/)[^"]+/, server.endpoint)
      .replace(/(?<="idToken": ")[^"]+/, token);
    const path = join(space.stateHome, "quorate/logins.json");
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, logins, { mode: 0o600 });
    const terminal = { server, space };
    assert.equal(await succeeds(terminal, ["token"]), `${token}\n`);
    assert.match(await succeeds(terminal, ["export", "shop/prod/"]), /shop\/prod\/pool/);
  });

  test(`a member uses the keys that ${release.version} stored while their provider is down`, async () => {
    using provider = await TestProvider.start(lifetimeSeconds);
    provider.isDown = true;
    await using space = new Workspace("");
    await using server = await startWith(release, provider, space);
    await using etcd = connectTo(server);
    assert.partialDeepStrictEqual(await etcd.maintenance.signOnStatus(), {
      providers: [{ issuer: provider.issuer, keyCount: 1 }],
    });
  });
}
