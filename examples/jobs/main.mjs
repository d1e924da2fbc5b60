// Runs one instance for each name on the command line. Each answers HTTP requests with its status.
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "quorate/client";
import { startService } from "./service.mjs";

const { ETCD_ENDPOINTS: endpoints, ETCD_USER: username, ETCD_PASSWORD: password } = process.env;
// An environment such as "staging" has its settings in staging/, apart from its jobs and locks in run/staging/.
const { JOBS_ENVIRONMENT: environment } = process.env;
const stopped = Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);

async function run(name) {
  const etcd = connect({ endpoints, username, password });
  const http = createServer().listen(0, "127.0.0.1");
  await once(http, "listening");
  const address = `http://127.0.0.1:${http.address().port}`;
  const settingsFrom = etcd.namespace(environment ? `${environment}/` : "demo/");
  const state = environment ? etcd.namespace(`run/${environment}/`) : settingsFrom;
  const service = await startService(state, { name, address, settingsFrom });
  http.on("request", (_request, response) => {
    const status = service.status();
    response.writeHead(status.trouble === undefined ? 200 : 503).end(JSON.stringify(status));
  });
  console.log(`${name} is at ${address}, and etcd at ${endpoints}`);
  await stopped;
  http.close();
  await service.stop();
  etcd.close();
}

await Promise.all(process.argv.slice(2).map(run));
