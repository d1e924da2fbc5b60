// Takes the place of the scheduler, the kubelet and the cluster's DNS for the pods of one namespace.
import { setTimeout as pause } from "node:timers/promises";
import type { Metadata, Pod, Service } from "./kube-objects.ts";
import type { Namespace } from "./namespace.ts";
import { type Machine, RunningPod } from "./running-pod.ts";

export class PodRunner implements AsyncDisposable {
  /** Every pod that has run, oldest first. */
  readonly all: RunningPod[] = [];
  /** Pods of these names stay Pending. */
  readonly unschedulable = new Set<string>();
  /** The uids of claims whose volumes are gone. A pod that has one stays Pending. */
  readonly lostClaims = new Set<string>();
  readonly #current = new Map<string, RunningPod>();
  readonly #deletions = new Map<string, Promise<void>>();
  readonly #namespace: Namespace;
  readonly #machine: Machine;
  readonly #done: Promise<void>;
  #isStopped = false;

  constructor(namespace: Namespace, machine: Machine) {
    this.#namespace = namespace;
    this.#machine = machine;
    this.#done = this.#run();
  }

  get pods(): RunningPod[] {
    return [...this.#current.values()];
  }

  named(name: string): RunningPod {
    return this.pods.find(({ pod }) => pod.metadata.name === name)!;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#done;
    await Promise.all([...this.all.map((pod) => pod.end("KILL")), ...this.#deletions.values()]);
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const pods = await this.#namespace.list<Pod>("pods");
      for (const [uid, running] of this.#current) {
        if (pods.some(({ metadata }) => metadata.uid === uid)) continue;
        // It was deleted by force. A silent node does not hear of that.
        this.#current.delete(uid);
        if (!running.isSilent) await running.end("KILL");
      }
      for (const pod of pods) await this.#sync(pod);
      const services = await this.#namespace.list<Service>("services");
      this.#machine.network.publish(services.flatMap((service) => this.#recordsOf(service)));
      await pause(300);
    }
  }

  async #sync(pod: Pod): Promise<void> {
    const { name, uid, deletionTimestamp } = pod.metadata;
    const running = this.#current.get(uid);
    if (running?.isSilent) return;
    if (deletionTimestamp !== undefined) {
      if (!this.#deletions.has(uid)) this.#deletions.set(uid, this.#delete(pod));
    } else if (running !== undefined) running.pod = pod;
    else if (!this.unschedulable.has(name) && (await this.#hasClaims(pod))) {
      // A pod without a node would be deleted without a grace period.
      const binding = { metadata: { name, uid }, target: { name: "node" } };
      if ((await this.#namespace.call("POST", `pods/${name}/binding`, binding)) !== 201) return;
      this.all.push(new RunningPod(pod, this.#namespace, this.#machine));
      this.#current.set(uid, this.all.at(-1)!);
    }
  }

  /** A pod stays pending while one of its claims is missing or is being deleted. */
  async #hasClaims({ spec }: Pod): Promise<boolean> {
    const claims = await this.#namespace.list<{ metadata: Metadata }>("persistentvolumeclaims");
    const usable = claims.flatMap(({ metadata }) =>
      metadata.deletionTimestamp || this.lostClaims.has(metadata.uid) ? [] : metadata.name,
    );
    return spec.volumes.every(
      ({ persistentVolumeClaim: claim }) => claim === undefined || usable.includes(claim.claimName),
    );
  }

  async #delete({ metadata: { name, uid } }: Pod): Promise<void> {
    await this.#current.get(uid)?.end("TERM");
    this.#current.delete(uid);
    const options = { gracePeriodSeconds: 0, preconditions: { uid } };
    await this.#namespace.call("DELETE", `pods/${name}`, options);
  }

  /** The name of a Service leads straight to its pods, because nothing here forwards a cluster IP. */
  #recordsOf({ metadata, spec }: Service): [string, string][] {
    const domain = `${metadata.name}.${this.#namespace.name}.svc.cluster.local`;
    return this.pods.flatMap(({ pod, address, isReady }): [string, string][] => {
      const { labels = {} } = pod.metadata;
      if (Object.entries(spec.selector).some(([key, value]) => labels[key] !== value)) return [];
      if (!isReady && spec.publishNotReadyAddresses !== true) return [];
      const isNamed = spec.clusterIP === "None" && pod.spec.subdomain === metadata.name;
      return [[address, isNamed ? `${pod.spec.hostname}.${domain}` : domain]];
    });
  }
}
