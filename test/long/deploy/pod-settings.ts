// Turns a pod into the settings of its container, as a kubelet does.
import assert from "node:assert/strict";
import { chmodSync, chownSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ContainerOptions } from "../../package/container.ts";
import type { Metadata, Pod, Volume } from "./kube-objects.ts";
import type { Namespace } from "./namespace.ts";

/** Volumes are folders below `folder`. That of a claim lasts as long as the claim. */
export async function settingsOf(
  pod: Pod,
  namespace: Namespace,
  folder: string,
): Promise<ContainerOptions> {
  const [container] = pod.spec.containers;
  const variables = await variablesOf(pod, namespace);
  const volumes: Record<string, string> = {};
  for (const { name, mountPath } of container.volumeMounts) {
    const volume = pod.spec.volumes.find((each) => each.name === name)!;
    volumes[mountPath] = await folderOf(volume, pod, namespace, folder);
  }
  return {
    command: container.command.map((word) => expand(word, variables)),
    variables: [...variables].map(([name, value]) => `${name}=${value}`),
    volumes,
    readOnlyPaths: container.volumeMounts.flatMap((each) => (each.readOnly ? each.mountPath : [])),
    readOnlyRoot: container.securityContext.readOnlyRootFilesystem,
    userId: pod.spec.securityContext.runAsUser,
  };
}

const expand = (text: string, variables: ReadonlyMap<string, string>): string =>
  text.replaceAll(/\$\((\w+)\)/g, (whole, name: string) => variables.get(name) ?? whole);

async function secretOf(namespace: Namespace, name: string): Promise<Map<string, string>> {
  const secret = await namespace.get<{ data: Record<string, string> }>(`secrets/${name}`);
  assert.ok(secret !== undefined, `the secret ${name} is missing`);
  return new Map(Object.entries(secret.data).map(([key, value]) => [key, atob(value)]));
}

async function variablesOf(pod: Pod, namespace: Namespace): Promise<Map<string, string>> {
  const [{ env = [], envFrom = [] }] = pod.spec.containers;
  const variables = new Map<string, string>();
  for (const { secretRef } of envFrom) {
    for (const [name, value] of await secretOf(namespace, secretRef.name))
      variables.set(name, value);
  }
  for (const { name, value = "", valueFrom } of env) {
    const path = valueFrom?.fieldRef.fieldPath;
    variables.set(name, path === undefined ? expand(value, variables) : fieldOf(pod, path));
  }
  return variables;
}

function fieldOf({ metadata }: Pod, path: string): string {
  if (path === "metadata.name") return metadata.name;
  const key = /^metadata\.annotations\['(.*)'\]$/.exec(path)?.[1];
  assert.ok(key !== undefined, `the field ${path} is not supported`);
  return metadata.annotations?.[key] ?? "";
}

async function folderOf(
  { name, persistentVolumeClaim, secret }: Volume,
  pod: Pod,
  namespace: Namespace,
  parent: string,
): Promise<string> {
  const claimName = persistentVolumeClaim?.claimName;
  const owner =
    claimName === undefined
      ? pod
      : await namespace.get<{ metadata: Metadata }>(`persistentvolumeclaims/${claimName}`);
  assert.ok(owner !== undefined, `the claim ${claimName} is missing`);
  const folder = join(parent, `${owner.metadata.uid}-${name}`);
  const { fsGroup } = pod.spec.securityContext;
  mkdirSync(folder, { recursive: true });
  chownSync(folder, 0, fsGroup);
  chmodSync(folder, 0o2775);
  if (secret === undefined) return folder;
  const data = await secretOf(namespace, secret.secretName);
  for (const { key, path } of secret.items ??
    [...data.keys()].map((one) => ({ key: one, path: one }))) {
    // A reader never sees half a file.
    writeFileSync(join(folder, "next"), data.get(key)!, { mode: secret.defaultMode });
    renameSync(join(folder, "next"), join(folder, path));
  }
  return folder;
}
