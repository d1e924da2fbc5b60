// Runs one instance for each name on the command line. Each answers HTTP requests with its status.
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "quorate/client";
import { startService } from "./service.mjs";

const { ETCD_ENDPOINTS: endpoints, ETCD_USER: username, ETCD_PASSWORD: password } = process.env;
// An environment such as "staging" has its settings in staging/, apart from its jobs and locks in run/staging/.
const { JOBS_ENVIRONMENT: environment = "demo", JOBS_REPORT: reportsAs } = process.env;
const stopped = Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);

async function run(name) {
  const etcd = connect({ endpoints, username, password });
  const http = createServer().listen(0, "127.0.0.1");
  await once(http, "listening");
  const address = `http://127.0.0.1:${http.address().port}`;
  const report = reportsAs ? `${reportsAs}/${name}` : undefined;
  const service = await startService(etcd, { name, address, environment, report });
  // The status is 200 even with trouble, or a probe would stop every instance for one bad setting.
  http.on("request", (_request, response) => response.end(JSON.stringify(service.status())));
  console.log(`${name} is at ${address}, and etcd at ${endpoints}`);
  await stopped;
  http.close();
  await service.stop();
  etcd.close();
}

await Promise.all(process.argv.slice(2).map(run));
