// npm run test:e2e: real processes, Go's etcd, the browser, the package, the manual, and the long simulations.
// `npm run test:e2e -- WORD…` runs only the stages whose name has one of the words.
import { nodeVersions } from "../../test/package/nodes.ts";
import { dependentsOf, projectImports } from "./import-graph.ts";
import { conclude, runStages } from "./stages.ts";
import {
  basicStages,
  basicTests,
  e2eStage,
  e2eTests,
  isBulk,
  onNode,
  selected,
} from "./test-files.ts";

/** TLS, crypto and sockets differ most between versions of Node, so these also run on the oldest. */
const runtimeSubjects =
  /tls|cert|auth|access|attacks|socket|http2|http-surface|gateway|wildcard|node-internals/;

const files = e2eTests();
const startServers = dependentsOf(["test/e2e/server-process.ts"], projectImports());
const repeated = files.filter((file) => runtimeSubjects.test(file) && startServers.has(file));
const stages = [
  ...files.map((file) => e2eStage(file)),
  ...basicStages(basicTests().filter(isBulk)),
  ...repeated.map((file) => onNode(nodeVersions[0], file)),
];
conclude(await runStages(selected(stages, process.argv.slice(2))));
