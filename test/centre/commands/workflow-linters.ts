// The programs that check the workflows of docs/pipeline.md. Each is downloaded once.
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pythonPackage } from "../../client/recipe-tools.ts";
import { projectRoot } from "../../support/project-root.ts";

const actionlintVersion = "v1.7.12";

/** Returns the path of the program. */
export function actionlint(): string {
  const folder = join(projectRoot, `.cache/tools/actionlint-${actionlintVersion}`);
  const program = join(folder, "actionlint");
  const main = `github.com/rhysd/actionlint/cmd/actionlint@${actionlintVersion}`;
  const env = { ...process.env, GOBIN: folder, CGO_ENABLED: "0", GOFLAGS: "" };
  if (!existsSync(program)) execFileSync("go", ["install", main], { env, stdio: "pipe" });
  return program;
}

/** Returns the directory for PYTHONPATH. The package includes GitLab's own schema. */
export const checkJsonSchema = (): string =>
  pythonPackage("check-jsonschema", "0.39.0", ["jsonschema==4.26.0", "ruamel.yaml==0.19.1"]);
