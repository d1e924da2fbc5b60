// The writes of a generated Kubernetes cluster whose deployments keep replacing their pods. The share and
// the size of each kind follow a recording of a real control plane at 100 writes a second.
import { encodeKubernetes, fieldSetOf } from "./kubernetes-encoding.ts";
import * as make from "./kubernetes-objects.ts";

const { below, pick, several } = make;

export interface Write {
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: Buffer | undefined;
}

export const writesPerSecond = 100;
let nowMs = 1_790_000_000_000;

const metadataOf = (name: string, namespace?: string, labels?: Record<string, string>) => ({
  name,
  ...(namespace && { namespace }),
  ...(labels && { labels }),
  uid: make.uid(),
  creationTimestamp: nowMs,
});
type Metadata = ReturnType<typeof metadataOf>;

/** `managed` holds, by manager, the fields that it has set. */
function write(
  [apiVersion, kind, folder]: readonly [string, string, string],
  object: { metadata: Metadata } & Record<string, unknown>,
  managed: Record<string, object>,
): Write {
  const { namespace, name } = object.metadata;
  const managedFields = Object.entries(managed).map(([manager, fields]) => ({
    manager,
    operation: "Update",
    apiVersion,
    time: nowMs,
    fieldsType: "FieldsV1",
    fieldsV1: fieldSetOf(fields),
  }));
  const metadata = { ...object.metadata, managedFields };
  return {
    key: ["/registry", folder, namespace, name].filter(Boolean).join("/"),
    value: encodeKubernetes(apiVersion, kind, { ...object, metadata }),
  };
}

const referenceTo = (kind: string, { name, namespace, uid }: Metadata) => ({
  kind,
  name,
  namespace,
  uid,
  resourceVersion: String(below(9_000_000)),
});

const apps = several(60, () => {
  const name = `${make.word()}-${make.word()}`;
  const [image, hash] = [make.imageOf(name), make.suffix(10)];
  const labels = { app: name, team: make.word(), "pod-template-hash": hash };
  const metadata = metadataOf(`${name}-${hash}`, make.word(), labels);
  return { name, image, metadata, spec: make.podSpec(name, image), ready: new Array<object>() };
});

const nodes = several(200, () => {
  const ip = make.address();
  const name = `ip-${ip.replaceAll(".", "-")}.eu-west-1.compute.internal`;
  const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": make.word() };
  const images = several(14, () => pick(apps).image);
  return {
    ip,
    metadata: metadataOf(name, undefined, labels),
    lease: metadataOf(name, "kube-node-lease"),
    spec: { podCIDR: `${make.address()}/24`, providerID: `aws:///eu-west-1a/i-${make.hex(17)}` },
    status: make.nodeStatus(name, ip, images),
  };
});

function renewLease(): Write {
  const { metadata: node, lease } = pick(nodes);
  const ownerReferences = [{ apiVersion: "v1", kind: "Node", name: node.name, uid: node.uid }];
  const spec = { holderIdentity: node.name, leaseDurationSeconds: 40, renewTime: nowMs };
  const object = { metadata: { ...lease, ownerReferences }, spec };
  return write(["coordination.k8s.io/v1", "Lease", "leases"], object, { kubelet: { spec } });
}

function reportNode(): Write {
  const { metadata, spec, status } = pick(nodes);
  const conditions = make.nodeConditions(metadata.creationTimestamp, nowMs);
  const managed = { kubelet: { status: { conditions } }, "kube-controller-manager": { spec } };
  const object = { metadata, spec, status: { ...status, conditions } };
  return write(["v1", "Node", "minions"], object, managed);
}

type App = (typeof apps)[number];

function event(pod: Metadata, reason: string, message: string, host: string): Write {
  const fields = {
    involvedObject: referenceTo("Pod", pod),
    reason,
    message,
    source: { component: "kubelet", host },
    firstTimestamp: nowMs,
    lastTimestamp: nowMs,
    type: "Normal",
  };
  const metadata = metadataOf(`${pod.name}.18${make.hex(14)}`, pod.namespace);
  return write(["v1", "Event", "events"], { metadata, ...fields }, { kubelet: fields });
}

function endpoints({ name, metadata, ready }: App): Write {
  const object = { metadata: { ...metadata, name }, subsets: [{ addresses: ready }] };
  return write(["v1", "Endpoints", "services/endpoints"], object, {});
}

function replicaSet({ metadata, spec: pod, ready }: App): Write {
  const { labels } = metadata;
  const template = { metadata: { labels }, spec: pod };
  const spec = { replicas: 40, selector: { matchLabels: labels }, template };
  const status = { replicas: ready.length + below(3), readyReplicas: ready.length };
  const managed = { "kube-controller-manager": { spec, status } };
  return write(["apps/v1", "ReplicaSet", "replicasets"], { metadata, spec, status }, managed);
}

const addressOf = (pod: Metadata, ip: string, nodeName: string) => ({
  ip,
  nodeName,
  targetRef: referenceTo("Pod", pod),
});
const newPod = ({ metadata: { name, namespace, labels } }: App): Metadata =>
  metadataOf(`${name}-${make.suffix(5)}`, namespace, labels);

for (const app of apps)
  app.ready = several(35, () => addressOf(newPod(app), make.address(), pick(nodes).metadata.name));

/** One pod from its creation to its deletion, with the writes that it causes. */
function* podLife(): Generator<Write, void> {
  const [app, node] = [pick(apps), pick(nodes)];
  const [metadata, nodeName, spec] = [newPod(app), node.metadata.name, make.admitted(app.spec)];
  const pod = (status: object, more: object = { nodeName }): Write =>
    write(
      ["v1", "Pod", "pods"],
      { metadata, spec: { ...spec, ...more }, status },
      { "kube-controller-manager": { spec: app.spec }, kubelet: { status } },
    );
  yield pod({ phase: "Pending" }, {});
  yield pod({ phase: "Pending" });
  yield event(metadata, "Scheduled", `Successfully assigned ${metadata.name}`, nodeName);
  const status = make.podStatus(app.name, app.image, node.ip, nowMs);
  yield pod({ ...status, phase: "Pending", containerStatuses: [] });
  yield event(metadata, "Pulled", `Successfully pulled image "${app.image.tag}"`, nodeName);
  yield pod(status);
  app.ready.splice(below(app.ready.length), 1, addressOf(metadata, status.podIP, nodeName));
  yield endpoints(app);
  yield replicaSet(app);
  yield event(metadata, "Killing", `Stopping container ${app.name}`, nodeName);
  const last = pod({ ...status, phase: "Succeeded" });
  yield last;
  yield endpoints(app);
  yield { key: last.key, value: undefined };
}

/** Never ends. Two runs give the same writes. */
export function* kubernetesChanges(): Generator<Write, never> {
  const lives = several(100, podLife);
  for (;;) {
    nowMs += below(2_000_000 / writesPerSecond) / 1000;
    const [percent, at] = [below(100), below(lives.length)];
    if (percent < 32) yield percent < 19 ? renewLease() : reportNode();
    else {
      const next = lives[at]!.next();
      if (next.done === true) lives[at] = podLife();
      else yield next.value;
    }
  }
}
