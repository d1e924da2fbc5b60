// A kube-controller-manager beside a test's kube-apiserver.
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { ApiServer } from "./api-server.ts";

export function startControllers(
  program: string,
  api: ApiServer,
  more: readonly string[] = [],
): AsyncDisposable {
  const flags = [
    `--kubeconfig=${api.kubeconfig()}`,
    "--secure-port=0",
    "--leader-elect=false",
    `--flex-volume-plugin-dir=${api.kubeconfig()}.plugins`,
  ];
  const child = spawn(program, [...flags, ...more], { stdio: "ignore" });
  const ended = once(child, "exit");
  return {
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await ended;
    },
  };
}
