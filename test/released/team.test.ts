// A team's pipeline of an earlier release continues after the upgrade, with its roles, its open request and its files.
import assert from "node:assert/strict";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { requestsPrefix } from "../../src/settings/index.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { outputOf, quorate } from "../support/quorate.ts";
import { waitMsMax } from "../support/wait-limit.ts";
import { Release, unpack } from "./released-data.ts";

async function startTeam(version = "0.10.0") {
  let folder = "";
  const server = await ServerProcess.start({
    kind: "quorate",
    flags: ["--name=s1"],
    async prepare({ dataDirectory }) {
      folder = join(dirname(dataDirectory), "team");
      await unpack(new Release(version).path("team.tar.gz"), folder);
      renameSync(join(folder, "data"), dataDirectory);
    },
  });
  const login = { username: "root", password: "pw" };
  const root = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax, ...login });
  const [request] = await root.list({ prefix: requestsPrefix }).all();
  const id = request!.key.slice(requestsPrefix.length);
  const applying = (file: string, env: string): string[] => [
    "apply",
    join(folder, file),
    "--app=mail",
    `--env=${env}`,
    `--schema=${join(folder, "schema.json")}`,
    "--prune",
  ];
  return {
    root,
    id,
    folder,
    applying,
    textOf: (file: string) => readFileSync(join(folder, file), "utf8"),
    approve: () =>
      outputOf(
        root,
        "--user=rel:pw",
        "request",
        "approve",
        id,
        `--revision=${request!.modRevision}`,
      ),
    async [Symbol.asyncDispose]() {
      root.close();
      await server[Symbol.asyncDispose]();
    },
  };
}

test("the files of a team of 0.10.0 apply without a conflict, and change nothing", async () => {
  await using team = await startTeam();
  const { root, applying } = team;
  await outputOf(root, "--user=dev:pw", ...applying("live.yaml", "live"), "--dry-run");
  for (const [env, releaser] of Object.entries({ qa: "root", live: "rel" })) {
    const words = applying(`${env}.yaml`, env);
    for (const flags of [[], [], ["--check"]])
      assert.equal(await outputOf(root, `--user=${releaser}:pw`, ...words, ...flags), "");
    assert.ok(await root.get(`_quorate/decisions/mail/${env}/~applied`));
    const rendered = await outputOf(
      root,
      `--user=${releaser}:pw`,
      "render",
      "--app=mail",
      `--env=${env}`,
    );
    assert.deepEqual(JSON.parse(rendered), JSON.parse(team.textOf(`${env}.rendered.json`)));
  }
  await outputOf(root, "--user=box:pw", "render", "--app=mail", "--env=live");
  const denied = await quorate(
    root,
    "--user=dev:pw",
    ...applying("requested.yaml", "live"),
    "--overwrite=pool",
  );
  assert.match(denied.err, /permission denied.*add --request/);
});

test("its open request is approved, and later commits follow", async () => {
  await using team = await startTeam();
  const { root, applying } = team;
  await team.approve();
  assert.equal((await root.get("mail/live/pool"))?.text, "9");
  // The request has no record, so the pipeline runs once for the approved file.
  writeFileSync(join(team.folder, "next.yaml"), team.textOf("requested.yaml"));
  await outputOf(root, "--user=rel:pw", ...applying("next.yaml", "live"));
  writeFileSync(join(team.folder, "next.yaml"), team.textOf("live.yaml"));
  await root.put("mail/live/old", "hotfix");
  const { err } = await quorate(root, "--user=rel:pw", ...applying("next.yaml", "live"));
  assert.deepEqual(err.match(/problem: \S+ was \w+/g), ["problem: mail/live/old was changed"]);
  await outputOf(root, "--user=rel:pw", ...applying("next.yaml", "live"), "--overwrite=old");
  assert.equal((await root.get("mail/live/pool"))?.text, "4");
});

test("a team of 0.11.0 keeps its open request, its files and its hotfix", async (t) => {
  await using team = await startTeam("0.11.0");
  const { root, applying } = team;
  const start = process.cwd();
  process.chdir(team.folder);
  t.after(() => process.chdir(start));
  const render = async (env: string): Promise<unknown> =>
    JSON.parse(await outputOf(root, "--user=root:pw", "render", "--app=mail", `--env=${env}`));
  const hotfix = await quorate(root, "--user=root:pw", ...applying("qa.yaml", "qa"));
  assert.deepEqual(hotfix.err.match(/problem: \S+/g), ["problem: mail/qa/pool"]);
  assert.match(hotfix.err, /An incident/);
  await outputOf(root, "--user=dev:pw", ...applying("live.yaml", "live"), "--dry-run");
  for (const env of ["qa", "live"])
    assert.deepEqual(await render(env), JSON.parse(team.textOf(`${env}.rendered.json`)));
  await team.approve();
  assert.partialDeepStrictEqual(await render("live"), { pool: 9 });
  writeFileSync("live.yaml", team.textOf("requested/live.yaml"));
  assert.equal(await outputOf(root, "--user=rel:pw", ...applying("live.yaml", "live")), "");
  writeFileSync("live.yaml", team.textOf("live.yaml").replace("pool: 9", "pool: 4"));
  await outputOf(root, "--user=rel:pw", ...applying("live.yaml", "live"));
  assert.deepEqual(await render("live"), JSON.parse(team.textOf("live.rendered.json")));
});
