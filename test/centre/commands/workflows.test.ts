// Runs the commands of the workflows in docs/pipeline.md, with their roles, in a git repository.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { parse } from "yaml";
import { fencesOf } from "../../../tools/manual/markdown.ts";
import { outputIn, whyNoPytest } from "../../client/recipe-tools.ts";
import { run } from "../../e2e/command.ts";
import { projectRoot } from "../../support/project-root.ts";
import { startCluster } from "./shop.ts";
import { actionlint, checkJsonSchema } from "./workflow-linters.ts";

type Job = "check" | "release" | "drift";
type Variables = Record<string, string>;

interface GitHubWorkflow {
  readonly env: Variables;
  readonly jobs: Record<Job, { env: Variables; steps: { run?: string }[] }>;
}

type GitLabWorkflow = Record<Job, { script: string[] }>;

const fences = fencesOf(readFileSync(join(projectRoot, "docs/pipeline.md"), "utf8"));
const [gitHubText = "", gitLabText = ""] = fences
  .filter(({ language, remark }) => language === "yaml" && remark === "")
  .map(({ body }) => body);
const gitHub = parse(gitHubText) as GitHubWorkflow;
const gitLab = parse(gitLabText) as GitLabWorkflow;

const scripts: Record<string, (job: Job) => string[]> = {
  "GitHub Actions"(job) {
    const { env, steps } = gitHub.jobs[job];
    const user = env["ETCDCTL_USER"]!.replace(/\$\{\{ secrets\.(\w+) \}\}/, "$$$1");
    return [`export ETCDCTL_USER="${user}"`, ...steps.flatMap((step) => step.run ?? [])];
  },
  GitLab: (job) => gitLab[job].script,
};

function folderFor(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-workflow-"));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("actionlint accepts the workflow for GitHub Actions, whose scripts have no expression", async (t) => {
  const folder = folderFor(t);
  writeFileSync(join(folder, "settings.yml"), gitHubText);
  await outputIn(folder, [actionlint(), "settings.yml"]);
  for (const { steps } of Object.values(gitHub.jobs))
    for (const { run: script = "" } of steps) assert.doesNotMatch(script, /\$\{\{/);
  assert.equal(gitHub.env["OVERWRITE_STAGING"], "${{ inputs.staging }}");
  assert.equal(gitHub.env["OVERWRITE_PROD"], "${{ inputs.prod }}");
});

test("the workflow for GitLab fits GitLab's schema", { skip: whyNoPytest() }, async (t) => {
  const folder = folderFor(t);
  writeFileSync(join(folder, "ci.yml"), gitLabText);
  const python = [`PYTHONPATH=${checkJsonSchema()}`, "python3", "-m", "check_jsonschema"];
  await outputIn(folder, [...python, "--builtin-schema=vendor.gitlab-ci", "ci.yml"]);
});

async function repositoryFor(t: TestContext, endpoint: string) {
  const folder = folderFor(t);
  // The file of secrets is not encrypted here, so this takes the place of SOPS.
  mkdirSync(join(folder, "bin"));
  writeFileSync(join(folder, "bin/sops"), '#!/bin/sh\ncat "$2"\n', { mode: 0o755 });
  const shell = (lines: readonly string[], commit = "", inputs: Variables = {}) =>
    run("bash", ["-ec", [`cd '${folder}'`, ...lines].join("\n")], {
      environment: {
        PATH: `${join(folder, "bin")}:${join(projectRoot, "bin")}:${process.env["PATH"]}`,
        ETCDCTL_ENDPOINTS: endpoint,
        QUORATE_CHECKER: "checker:pw",
        QUORATE_RELEASER: "releaser:pw",
        HOLD: "0s",
        GITHUB_SHA: commit,
        CI_COMMIT_SHA: commit,
        ...inputs,
      },
    });
  const passes = async (...args: Parameters<typeof shell>): Promise<string> => {
    const { code, stdout, stderr } = await shell(...args);
    assert.equal(code, 0, stderr);
    return stdout.trim();
  };
  for (const { remark, body } of fences.toReversed())
    if (/\.(yaml|json)$/.test(remark)) writeFileSync(join(folder, remark), body);
  await passes(["git init -q -b main", "git remote add origin ."]);
  const commitOf = (pool: number): Promise<string> =>
    passes([
      `echo 'db: { host: db.prod.internal, pool: ${pool} }' > prod.yaml`,
      "git add prod.yaml",
      "git -c user.name=ann -c user.email=ann@example.com commit --allow-empty -qm pool",
      "git rev-parse HEAD",
    ]);
  return { folder, shell, passes, commitOf };
}

for (const [system, scriptOf] of Object.entries(scripts))
  test(`the workflow for ${system} releases the newest commit, and keeps a hotfix`, async (t) => {
    const { endpoint, root, admin } = await startCluster(t, "quorate", ["checker", "releaser"]);
    await admin("app", "create", "shop", "--env=staging,prod", "--yes");
    for (const [user, role] of Object.entries({ checker: "viewer", releaser: "releaser" }))
      await admin("app", "grant", "shop", "--env=staging,prod", `--as=${role}`, user, "--yes");
    await root.put("shop/staging/db/pool", "1");
    await root.put("shop/prod/db/pool", "20");
    await using _test1 = await root.settings({ app: "shop", env: "staging", report: "test1" });
    await using _web1 = await root.settings({ app: "shop", env: "prod", report: "web1" });
    await using web2 = await root.settings({ app: "shop", env: "prod", report: "web2" });

    const { folder, shell, passes, commitOf } = await repositoryFor(t, endpoint);
    const first = await commitOf(20);
    assert.match((await shell(scriptOf("check"))).stderr, /run once with --overwrite db\/pool\n/);
    const byHand = {
      OVERWRITE_STAGING: "db/pool",
      OVERWRITE_PROD: "a b,$(touch ran),`touch ran`;touch ran",
    };
    await passes(scriptOf("check"), "", byHand);
    await passes(scriptOf("release"), first, byHand);
    assert.equal(existsSync(join(folder, "ran")), false);
    assert.deepEqual(web2.value, { db: { host: "db.prod.internal", pool: 20 } });
    await passes(scriptOf("drift"));

    await admin("set", "--app=shop", "--env=prod", "db/pool=60", "--reason=Incident 42");
    assert.equal((await shell(scriptOf("drift"))).code, 1);
    const stopped = await shell(scriptOf("release"), first);
    assert.equal(stopped.code, 1);
    assert.match(stopped.stderr, /db\/pool was changed by root .*Incident 42/);
    await passes(scriptOf("release"), await commitOf(60));
    await passes(scriptOf("release"), await commitOf(30));
    const repeated = await shell(["git checkout -q HEAD~2", ...scriptOf("release")], first);
    assert.equal(repeated.code, 1);
    assert.deepEqual(web2.value, { db: { host: "db.prod.internal", pool: 30 } });

    await passes(["git checkout -q main"]);
    const { modRevision } = (await root.get("shop/prod/db/pool"))!;
    await admin("undo", modRevision, "--app=shop", "--env=prod");
    const correction = await commitOf(35);
    const secretsFile = join(folder, "prod.secrets.yaml");
    writeFileSync(secretsFile, "db: { password: first }");
    assert.match((await shell(scriptOf("release"), correction)).stderr, /an undo of revision/);
    assert.equal(await root.count({ prefix: "secrets/" }), 0, "a refused commit stores no secret");
    writeFileSync(secretsFile, "db: { password: leaked }\npager: hush");
    const log = await passes(scriptOf("release"), correction, { OVERWRITE_PROD: "db/pool" });
    assert.doesNotMatch(log, /hush/);
    assert.ok(await root.get("secrets/shop/prod/pager"));
    assert.partialDeepStrictEqual(web2.value, { db: { pool: 35, password: "leaked" } });
    await admin("set", "--app=shop", "--env=prod", "db/password=rotated");
    assert.match((await shell(scriptOf("release"), correction)).stderr, /does not own/);
    assert.equal((await root.get("secrets/shop/prod/db/password"))?.text, "rotated");
  });
