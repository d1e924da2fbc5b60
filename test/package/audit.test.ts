// `npm run audit` against a registry that the test plays.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { run } from "../e2e/command.ts";
import { projectRoot } from "../support/project-root.ts";

const { components } = JSON.parse(
  readFileSync(join(projectRoot, "dist/sbom.cdx.json"), "utf8"),
) as {
  components: { name: string; version: string }[];
};
const advisory = { id: 1, title: "planted fault", severity: "high", vulnerable_versions: "*" };

for (const [outcome, advisories, code, output] of [
  ["passes without an advisory", {}, 0, /found 0 vulnerabilities/],
  ["fails with an advisory", { yaml: [advisory] }, 1, /planted fault/],
  ["fails if the registry cannot tell", undefined, 1, /audit endpoint returned an error/],
] as const) {
  test(`the audit asks about the bundled libraries alone, and ${outcome}`, async () => {
    let asked: unknown;
    await using registry = createServer((request, response) => {
      void buffer(request).then((body) => {
        const isAudit = request.url!.endsWith("/advisories/bulk");
        if (isAudit) asked = JSON.parse(String(gunzipSync(body)));
        response.writeHead(isAudit && advisories !== undefined ? 200 : 404);
        return response.end(JSON.stringify(advisories ?? {}));
      });
    }).listen(0, "127.0.0.1");
    await once(registry, "listening");
    const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
    const done = await run(process.execPath, [join(projectRoot, "tools/package/audit.mjs")], {
      environment: {
        npm_config_registry: url,
        NPM_CONFIG_REGISTRY: url,
        npm_config_noproxy: "127.0.0.1",
        npm_config_offline: "false",
        npm_config_loglevel: "notice",
      },
    });
    assert.match(done.stdout + done.stderr, output);
    assert.equal(done.code, code);
    assert.deepEqual(
      asked,
      Object.fromEntries(components.map(({ name, version }) => [name, [version]])),
    );
  });
}
