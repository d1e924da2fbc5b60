// One namespace of a kube-apiserver, which admits only pods of the restricted Pod Security Standard.
import assert from "node:assert/strict";
import type { ApiServer } from "../clients/kubernetes/api-server.ts";

const groups: Readonly<Record<string, string>> = {
  statefulsets: "apis/apps",
  prometheusrules: "apis/monitoring.coreos.com",
  jobs: "apis/batch",
  poddisruptionbudgets: "apis/policy",
};

export class Namespace {
  readonly name: string;
  readonly #api: ApiServer;

  private constructor(api: ApiServer, name: string) {
    this.#api = api;
    this.name = name;
  }

  static async create(api: ApiServer, name: string): Promise<Namespace> {
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    const { status } = await api.call("POST", "/api/v1/namespaces", { metadata: { name, labels } });
    assert.equal(status, 201);
    return new Namespace(api, name);
  }

  /** Returns the HTTP status. `path` is below the namespace, such as "pods/a/status". */
  async call(method: string, path: string, body?: object): Promise<number> {
    const type = method === "PATCH" ? "application/merge-patch+json" : undefined;
    return (await this.#api.call(method, this.#pathOf(path), body, type)).status;
  }

  async get<Found>(path: string): Promise<Found | undefined> {
    const { status, object } = await this.#api.call("GET", this.#pathOf(path));
    assert.ok(status === 200 || status === 404, JSON.stringify(object));
    return status === 200 ? (object as Found) : undefined;
  }

  async list<Item>(resource: string): Promise<Item[]> {
    return (await this.get<{ items: Item[] }>(resource))!.items;
  }

  async addSecret(name: string, stringData: Readonly<Record<string, string>>): Promise<void> {
    assert.equal(await this.call("POST", "secrets", { metadata: { name }, stringData }), 201);
  }

  #pathOf(path: string): string {
    return `/${groups[path.split("/")[0]!] ?? "api"}/v1/namespaces/${this.name}/${path}`;
  }
}
