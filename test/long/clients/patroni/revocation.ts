// Patroni keeps a copy of its keys from one watch on the JSON gateway. If a revocation cancels that
// watch, it must notice and read them again: node tools/run.mjs test/long/clients/patroni/revocation.ts.
import { connect } from "../../../../src/client/index.ts";
import { ServerProcess } from "../../../e2e/server-process.ts";
import { untilTrue } from "../../../support/until.ts";
import { installPatroni } from "./install.ts";
import { leads, PatroniNode } from "./node.ts";

async function survivesRevocation(): Promise<void> {
  // Earlier versions cannot list the members while auth is on, on any etcd 3.7.
  const programs = await installPatroni("4.1.6");
  await using server = await ServerProcess.start({ kind: "quorate", flags: ["--bcrypt-cost=4"] });
  const password = "secret";
  await using root = connect({ endpoints: server.endpoint, username: "root", password });
  const { auth } = root;
  for (const name of ["root", "patroni"]) await auth.addUser(name, password);
  await auth.grantRole("root", "root");
  await auth.addRole("patroni");
  await auth.allow("patroni", "readwrite", { prefix: "/service/" });
  await auth.grantRole("patroni", "patroni");
  await auth.enable();
  const login = { username: "patroni", password };
  await using node = await PatroniNode.start("one", [server.endpoint], programs, login);
  await leads(node);
  // PostgreSQL runs before the bootstrap has ended, which writes the configuration.
  for (const key of ["config", "leader"])
    await untilTrue(
      `Patroni has written its ${key}`,
      async () => (await root.get(`/service/demo/${key}`)) !== undefined,
    );

  await auth.revokeRole("patroni", "patroni");
  const config = { ttl: 20, loop_wait: 3, retry_timeout: 8 };
  await root.put("/service/demo/config", JSON.stringify(config));
  await untilTrue("Patroni notices", () => node.log.includes("Watch request canceled"));
  await auth.grantRole("patroni", "patroni");
  await untilTrue("Patroni has the change that its watch was denied", async () => {
    const response = await fetch(`${node.url}/config`);
    return response.ok && ((await response.json()) as typeof config).loop_wait === config.loop_wait;
  });
  await leads(node);
}

await survivesRevocation();
console.log("Patroni read its keys again after the revocation");
