import assert from "node:assert/strict";
import { Socket } from "node:net";
import { test } from "node:test";
import { nodeVersions } from "../../../test/package/nodes.ts";
import { objectionTo, testedMajors } from "./switch.ts";

const objection = (
  variable: string | undefined,
  node: string,
  socket: object = new Socket(),
): string => objectionTo({ variable, versions: { node }, socket });

test("the internals are on for exactly the Nodes that the package's tests run", () => {
  assert.deepEqual(
    testedMajors,
    nodeVersions.map((version) => Number.parseInt(version, 10)),
  );
  for (const version of nodeVersions) assert.equal(objection(undefined, version), "");
  assert.equal(objection(undefined, "25.1.0"), "Node 25 is not tested");
  assert.equal(objection("", "28.0.0"), "Node 28 is not tested");
  const bun = { node: "24.3.0", bun: "1.3.0" };
  assert.match(objectionTo({ variable: "on", versions: bun, socket: new Socket() }), /not Node/);
});

test("the variable turns them off, and on for an untested Node whose sockets look right", () => {
  assert.equal(objection("off", "26.0.0"), "QUORATE_NODE_INTERNALS is off");
  assert.equal(objection("0", "26.0.0"), "QUORATE_NODE_INTERNALS is 0");
  assert.equal(objection("on", "28.0.0"), "");
  assert.equal(objection("on", "28.0.0", {}), "sockets in this version of Node have no _handle");
  const withoutSymbols = { _handle: null, _server: null, _parent: null };
  assert.match(objection(undefined, "26.0.0", withoutSymbols), /have no kBuffer$/);
});
