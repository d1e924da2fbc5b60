// npm run test:fetch: downloads what the end-to-end tests need, after set-up has built the Go programs.
import { execFileSync } from "node:child_process";
import {
  pydantic,
  pythonClient,
  pythonParsers,
  whyNoPytest,
} from "../../test/client/recipe-tools.ts";
import { fetchedVersions, npmTool } from "../../test/support/npm-tool.ts";
import { nodeFolder, nodeVersions } from "../../test/package/nodes.ts";
import { goModuleFolder } from "../../test/go/go-module.ts";
import { fetchedOldVersions, oldEtcd, oldRestoreTool } from "../../test/go/old-etcd.ts";
import { springBoot, whyNoSpringBoot } from "../../test/centre/parsers/spring-boot.ts";
import { actionlint, checkJsonSchema } from "../../test/centre/commands/workflow-linters.ts";
import { root } from "./stages.ts";

console.error(
  "setup: looking for the tools of the end-to-end tests; the first time downloads them",
);
execFileSync(process.execPath, ["tools/setup.mjs", "--site"], { cwd: root, stdio: "inherit" });
for (const [name, version] of Object.entries(fetchedVersions)) npmTool(name, version);
for (const version of nodeVersions) nodeFolder(version);
for (const module of ["go.etcd.io/etcd/api/v3", "go.etcd.io/raft/v3"]) goModuleFolder(module);
for (const version of fetchedOldVersions) oldEtcd(version);
oldRestoreTool("3.5.16");
actionlint();
if (whyNoSpringBoot() === false) springBoot();
if (whyNoPytest() === false) {
  pythonClient();
  pythonParsers();
  pydantic();
  checkJsonSchema();
}
