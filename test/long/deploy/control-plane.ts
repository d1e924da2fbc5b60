// What the chart's scenarios share: kube-apiserver with Kubernetes' own controllers, and an S3 server for pods.
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { startGateway } from "../../backup/gateway.ts";
import { ServerProcess } from "../../e2e/server-process.ts";
import { ApiServer } from "../clients/kubernetes/api-server.ts";
import { startControllers } from "../clients/kubernetes/controllers.ts";
import { condaProgram } from "../conda.ts";
import { bridgeAddress } from "./network.ts";

export async function startControlPlane(): Promise<{ api: ApiServer; stop: () => Promise<void> }> {
  const store = await ServerProcess.start({ kind: "etcd", flags: ["--unsafe-no-fsync"] });
  const api = await ApiServer.start(condaProgram("kube-apiserver")!, store.endpoint, [
    `--advertise-address=${bridgeAddress}`,
  ]);
  const controllers = startControllers(condaProgram("kube-controller-manager")!, api, [
    "--controllers=statefulset,job,disruption,garbagecollector,pvc-protection",
  ]);
  const stop = async (): Promise<void> => {
    for (const part of [controllers, api, store]) await part[Symbol.asyncDispose]();
  };
  return { api, stop };
}

export interface Bucket extends AsyncDisposable {
  /** As the chart's `backup.s3` takes them. */
  readonly values: { readonly endpoint: string; readonly bucket: string };
  readonly credentials: Readonly<Record<string, string>>;
}

/** Starts versitygw, and relays to it from the bridge. */
export async function startBucket(): Promise<Bucket> {
  const s3 = await startGateway();
  const relay = createServer((socket) => {
    const target = connect(Number(s3.direct.split(":")[1]), "127.0.0.1");
    socket.on("error", () => target.destroy()).pipe(target);
    target.on("error", () => socket.destroy()).pipe(socket);
    target.on("close", () => socket.destroySoon());
    socket.unref();
  });
  await once(relay.listen(0, bridgeAddress), "listening");
  const { port } = relay.address() as AddressInfo;
  const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = s3.variables;
  return {
    values: { endpoint: `http://${bridgeAddress}:${port}`, bucket: "bucket" },
    credentials: { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY },
    async [Symbol.asyncDispose]() {
      relay.close();
      await s3[Symbol.asyncDispose]();
    },
  };
}
