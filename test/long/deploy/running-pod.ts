// One pod with one container: it is started, probed, restarted and ended as by a kubelet.
import { setTimeout as pause } from "node:timers/promises";
import { Container } from "../../package/container.ts";
import type { Pod, Probe } from "./kube-objects.ts";
import type { Namespace } from "./namespace.ts";
import type { Attachment, Network } from "./network.ts";
import { settingsOf } from "./pod-settings.ts";

export interface Machine {
  /** The unpacked image. */
  readonly bundle: string;
  /** Holds the volumes. */
  readonly folder: string;
  readonly network: Network;
  /** Whether an image can be pulled. Default: every one. */
  readonly hasImage?: (image: string) => boolean;
  /** Folders that replace those of the unpacked image, for an image with other programs. */
  readonly foldersOf?: (image: string) => Readonly<Record<string, string>>;
}

const restartDelayMs = 1000;

export class RunningPod {
  /** As the API server last showed it. */
  pod: Pod;
  isReady = false;
  /** Its node has neither a network nor a kubelet. The container runs on. */
  isSilent = false;
  /** The exit codes of containers that ended although the pod was not deleted. */
  readonly exitCodes: unknown[] = [];
  /** The exit code at the pod's deletion. */
  finalCode: unknown;
  readonly containers: Container[] = [];
  readonly #attachment: Attachment;
  readonly #namespace: Namespace;
  readonly #machine: Machine;
  readonly #done: Promise<void>;
  #isEnding = false;

  constructor(pod: Pod, namespace: Namespace, machine: Machine) {
    this.pod = pod;
    this.#namespace = namespace;
    this.#machine = machine;
    this.#attachment = machine.network.attach();
    this.#done = this.#run();
  }

  get address(): string {
    return this.#attachment.address;
  }

  get container(): Container {
    return this.containers.at(-1)!;
  }

  setSilent(isSilent: boolean): void {
    this.isSilent = isSilent;
    this.#attachment.setLink(isSilent ? "down" : "up");
  }

  /** Brings changed Secrets into the volumes. */
  async refresh(): Promise<void> {
    await settingsOf(this.pod, this.#namespace, this.#machine.folder);
  }

  async end(signal: "TERM" | "KILL"): Promise<void> {
    this.#isEnding = true;
    // A container that is still starting misses a signal.
    const send = (): void => this.containers.at(-1)?.signal(signal);
    const timer = setInterval(send, 10_000);
    send();
    await this.#done.finally(() => clearInterval(timer));
  }

  async #run(): Promise<void> {
    using attachment = this.#attachment;
    const { bundle, folder, network } = this.#machine;
    if (this.#machine.hasImage?.(this.pod.spec.containers[0].image) === false) {
      await this.#report("Pending", false);
      while (!this.#isEnding) await pause(100);
    }
    while (!this.#isEnding) {
      const settings = await settingsOf(this.pod, this.#namespace, folder);
      if (this.#isEnding) return;
      const replaced = this.#machine.foldersOf?.(this.pod.spec.containers[0].image);
      const volumes = { ...replaced, ...settings.volumes, "/etc/hosts": network.hostsFile };
      await using container = new Container(bundle, {
        ...settings,
        volumes,
        network: attachment.path,
      });
      this.containers.push(container);
      await this.#report("Running", false);
      const ended = new AbortController();
      const probing = this.#probe(ended.signal);
      const code = await container.end();
      ended.abort();
      await probing;
      if (this.#isEnding) return void (this.finalCode = code);
      if (this.pod.spec.restartPolicy === "Never")
        return this.#report(code === 0 ? "Succeeded" : "Failed", false);
      this.exitCodes.push(code);
      await this.#report("Running", false);
      await pause(restartDelayMs);
    }
  }

  async #probe(signal: AbortSignal): Promise<void> {
    const [{ startupProbe, livenessProbe, readinessProbe }] = this.pod.spec.containers;
    if (startupProbe === undefined) return;
    for await (const isUp of this.#verdicts(startupProbe, signal)) {
      if (isUp) break;
      this.container.signal("TERM");
    }
    const live = async (): Promise<void> => {
      for await (const isAlive of this.#verdicts(livenessProbe!, signal))
        if (!isAlive && !this.isSilent) this.container.signal("TERM");
    };
    const ready = async (): Promise<void> => {
      for await (const isReady of this.#verdicts(readinessProbe!, signal))
        if (isReady !== this.isReady) await this.#report("Running", isReady);
    };
    await Promise.all([live(), ready()]);
  }

  /** Yields true at each success, and false at each failure from the threshold on. */
  async *#verdicts(probe: Probe, signal: AbortSignal): AsyncGenerator<boolean> {
    const { path, port } = probe.httpGet;
    const { containerPort } = this.pod.spec.containers[0].ports!.find(({ name }) => name === port)!;
    for (let failures = 0; !signal.aborted;) {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(1000 * probe.timeoutSeconds)]);
      const isOk = await fetch(`http://${this.address}:${containerPort}${path}`, { signal: limit })
        .then(async (answer) => (await answer.text(), answer.ok))
        .catch(() => false);
      failures = isOk ? 0 : failures + 1;
      if (!signal.aborted && (isOk || failures >= probe.failureThreshold)) yield isOk;
      await pause(1000 * probe.periodSeconds, undefined, { signal }).catch(() => {});
    }
  }

  async #report(phase: string, isReady: boolean): Promise<void> {
    this.isReady = isReady;
    const lastTransitionTime = new Date().toISOString();
    const conditions = [{ type: "Ready", status: isReady ? "True" : "False", lastTransitionTime }];
    const { name, uid } = this.pod.metadata;
    await this.#namespace.call("PATCH", `pods/${name}/status`, {
      metadata: { uid },
      status: { phase, conditions, podIP: this.address },
    });
  }
}
