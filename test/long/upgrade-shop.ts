// An application with a secret, which an earlier release has set up, and the programs of any build on it.
import assert from "node:assert/strict";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Workspace } from "../centre/commands/render-workspace.ts";
import { connectAs, enableAuth } from "../centre/commands/team.ts";
import { untilTrue } from "../support/until.ts";
import { waitMsMax } from "../support/wait-limit.ts";

export const inProd = "--app shop --env prod";
export const timeoutFlag = `--timeout ${waitMsMax}ms`;

interface Status {
  readonly rows: readonly { readonly name: string; readonly state: string }[];
  readonly ended: readonly unknown[];
}

/** A build is the folder with its `bin`. Commands run as the releaser, unless they name a user. */
export async function startShop(endpoints: string, released: string) {
  await enableAuth(endpoints, []);
  const root = connectAs("root", endpoints);
  const space = new Workspace(endpoints);
  const lineOf = (build: string, words: string): string =>
    `exec env ETCDCTL_ENDPOINTS=${endpoints} '${join(build, "bin/quorate")}' ` +
    (words.includes("--user") ? words : `${words} --user rel:pw`);
  const run = (build: string, words: string, status = 0): Promise<string> =>
    space.run(lineOf(build, words), status);
  const shop = {
    root,
    space,
    run,
    apply(build: string, file: string, flags = "", status = 0): Promise<string> {
      space.write("prod.yaml", file);
      return run(build, `apply prod.yaml ${inProd} --prune ${flags}`, status);
    },
    setSecret(build: string, password: string, flags = ""): Promise<string> {
      space.write("secret.txt", password);
      return run(build, `set ${inProd} password ${flags} < secret.txt`);
    },
    render: (build: string, name: string, flags = "") =>
      space.start(
        lineOf(
          build,
          `render ${inProd} -o ${name}.json --watch --report ${name} ${flags} --user web:pw`,
        ),
      ),
    fileOf: (name: string): unknown => JSON.parse(space.read(`${name}.json`) ?? "null"),
    /** Waits until `app status` lists exactly these machines and states. */
    async shows(build: string, expected: Record<string, string>): Promise<void> {
      let shown: unknown;
      const check = (): void => assert.deepEqual(shown, { states: expected, ended: [] });
      await untilTrue("the status", async () => {
        const { rows, ended } = JSON.parse(await run(build, "app status shop --json")) as Status;
        shown = { states: Object.fromEntries(rows.map(({ name, state }) => [name, state])), ended };
        return isDeepStrictEqual(shown, { states: expected, ended: [] });
      }).catch((error: unknown) => {
        check();
        throw error;
      });
    },
    async [Symbol.asyncDispose]() {
      await space[Symbol.asyncDispose]();
      root.close();
    },
  };
  try {
    await run(released, "app create shop --env prod --user root:pw");
    for (const [user, role] of Object.entries({ web: "machine", rel: "releaser" })) {
      await root.auth.addUser(user, "pw");
      await run(released, `app grant shop --env prod --as ${role} --yes ${user} --user root:pw`);
    }
    await shop.apply(released, "pool: 0");
    await shop.setSecret(released, "secret-0");
  } catch (error) {
    await shop[Symbol.asyncDispose]();
    throw error;
  }
  return shop;
}

export type Shop = Awaited<ReturnType<typeof startShop>>;
