// Go test suites that use a running etcd: CoreDNS's plugin and Go kit's service registry.
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Kind } from "../../e2e/server-process.ts";
import {
  done,
  memberAtFixedPort,
  type Outcomes,
  outcomes,
  program,
  type Suite,
  tailOf,
} from "./suite.ts";

const verdictLine = /^ *--- (?<word>PASS|FAIL|SKIP): (?<name>\S+)/gm;

/** Runs Go with permission to update the module's go.mod. */
const go = (folder: string, ...args: string[]): Promise<string> =>
  done("go", args, { directory: folder, environment: { GOFLAGS: "-mod=mod" } });

/** Creates a module that requires one package and the dependencies of its tests. */
async function require(folder: string, wanted: string): Promise<void> {
  if (existsSync(join(folder, "go.sum"))) return;
  writeFileSync(join(folder, "go.mod"), "module others\n\ngo 1.26.0\n");
  await go(folder, "get", "-t", wanted);
}

interface GoPackage {
  name: string;
  module: string;
  path: string;
  version: string;
  tags: string;
}

/** A suite that runs a package's tests from the module cache. */
function packageSuite({ name, module, path, version, tags }: GoPackage): Suite {
  return {
    language: "go",
    name: `${name} ${version}`,
    tools: ["go"],
    fetch: async (folder) => {
      await require(folder, `${module}${path}@${version}`);
      const output = join(folder, "suite");
      await go(folder, "test", `-tags=${tags}`, "-c", "-o", output, `${module}${path}`);
    },
    run: async (kind: Kind, folder: string): Promise<Outcomes> => {
      await using server = await memberAtFixedPort(kind);
      const environment = { ETCD_ADDR: `http://${server.endpoint}` };
      const args = ["-test.v", "-test.count=1"];
      const ran = await program(join(folder, "suite"), args, { directory: folder, environment });
      if (ran.code !== 0) console.log(tailOf(ran.stdout));
      return outcomes(ran.stdout, verdictLine, ["PASS"]);
    },
  };
}

export const goSuites: readonly Suite[] = [
  packageSuite({
    name: "CoreDNS plugin",
    module: "github.com/coredns/coredns",
    path: "/plugin/etcd",
    version: "v1.15.0",
    tags: "etcd",
  }),
  // TestIntegration and TestIntegrationTTL close their watcher as soon as a delete is answered, and expect
  // that event. But the answer mostly comes first on Go's etcd, and always on ours. So on a busy machine
  // they fail about 4 runs in 100 on Go's etcd, and 9 on ours.
  packageSuite({
    name: "Go kit registry",
    module: "github.com/go-kit/kit",
    path: "/sd/etcdv3",
    version: "v0.13.0",
    tags: "flaky_integration",
  }),
];
