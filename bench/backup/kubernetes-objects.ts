// The specs and statuses of generated Kubernetes objects. Ids, digests, names and addresses are random,
// because they are what limits the compression of real objects.
import { repeatableRandom } from "../../src/io/host/index.ts";

const random = repeatableRandom(1);
const words =
  `account api auth billing cache cart catalog checkout config email export feed gateway image
index ingest ledger metrics notify order payment profile queue report search session shipping stock sync user
web worker`.split(/\s+/);

export const below = (limit: number): number => random.below(limit);
export const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)]!;
export const several = <Item>(count: number, make: () => Item): Item[] =>
  Array.from({ length: count }, make);
const textOf = (alphabet: string, length: number): string =>
  several(length, () => alphabet[below(alphabet.length)]).join("");
export const hex = (length: number): string => textOf("0123456789abcdef", length);
export const suffix = (length: number): string => textOf("bcdfghjklmnpqrstvwxz2456789", length);
export const uid = (): string => [8, 4, 4, 4, 12].map((length) => hex(length)).join("-");
export const address = (): string => `10.${below(64)}.${below(256)}.${below(256)}`;
export const word = (): string => pick(words);

export interface Image {
  readonly tag: string;
  readonly digest: string;
  readonly bytes: number;
}

export const imageOf = (name: string): Image => ({
  tag: `registry.example.com/${name}:v${below(9)}.${below(40)}.${below(9)}-${hex(7)}`,
  digest: `registry.example.com/${name}@sha256:${hex(64)}`,
  bytes: below(900_000_000),
});

function containerOf(name: string, image: Image) {
  const port = 3000 + below(6000);
  const quantities = () => ({ cpu: `${50 * (1 + below(20))}m`, memory: `${64 << below(6)}Mi` });
  return {
    name,
    image: image.tag,
    args: several(below(4), () => `--${word()}-${word()}=${below(1000)}`),
    ports: [{ name: "http", containerPort: port, protocol: "TCP" }],
    env: several(1 + below(7), () => ({
      name: `${word()}_${word()}_${pick(["URL", "ID", "MODE"])}`.toUpperCase(),
      value: pick([`http://${word()}.${word()}.svc:${below(9000)}`, hex(16), word()]),
    })),
    resources: { limits: quantities(), requests: quantities() },
    readinessProbe: {
      httpGet: { path: `/${word()}/ready`, port, scheme: "HTTP" },
      timeoutSeconds: 1,
      periodSeconds: 5 + below(10),
      failureThreshold: 3,
    },
    terminationMessagePath: "/dev/termination-log",
    terminationMessagePolicy: "File",
    imagePullPolicy: "IfNotPresent",
  };
}

const sidecar = imageOf("proxy");

export function podSpec(name: string, image: Image) {
  return {
    containers: [containerOf(name, image), containerOf("proxy", sidecar)],
    restartPolicy: "Always",
    terminationGracePeriodSeconds: 30,
    dnsPolicy: "ClusterFirst",
    serviceAccountName: name,
    schedulerName: "default-scheduler",
  };
}

/** What admission adds to every pod. */
export function admitted(spec: ReturnType<typeof podSpec>) {
  const name = `kube-api-access-${suffix(5)}`;
  const mountPath = "/var/run/secrets/kubernetes.io/serviceaccount";
  const sources = [
    { serviceAccountToken: { expirationSeconds: 3607, path: "token" } },
    { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
  ];
  return {
    ...spec,
    containers: spec.containers.map((container) => ({
      ...container,
      volumeMounts: [{ name, readOnly: true, mountPath }],
    })),
    volumes: [{ name, projected: { sources, defaultMode: 420 } }],
    tolerations: ["not-ready", "unreachable"].map((state) => ({
      key: `node.kubernetes.io/${state}`,
      operator: "Exists",
      effect: "NoExecute",
      tolerationSeconds: 300,
    })),
    preemptionPolicy: "PreemptLowerPriority",
  };
}

export function podStatus(name: string, image: Image, hostIP: string, nowMs: number) {
  const podIP = address();
  const types = ["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady"];
  const containerStatuses = [image, sidecar].map(({ tag, digest }, at) => ({
    name: at === 0 ? name : "proxy",
    state: { running: { startedAt: nowMs } },
    ready: true,
    image: tag,
    imageID: digest,
    containerID: `containerd://${hex(64)}`,
  }));
  return {
    phase: "Running",
    conditions: types.map((type) => ({ type, status: "True", lastTransitionTime: nowMs })),
    hostIP,
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: nowMs,
    containerStatuses,
    qosClass: "Burstable",
  };
}

export function nodeStatus(name: string, ip: string, images: readonly Image[]) {
  const room = () => ({ cpu: "16", memory: `${65_000_000 + below(99_999)}Ki`, pods: "110" });
  return {
    capacity: room(),
    allocatable: room(),
    addresses: [
      { type: "InternalIP", address: ip },
      { type: "Hostname", address: name },
    ],
    nodeInfo: {
      machineID: hex(32),
      systemUUID: uid(),
      bootID: uid(),
      kernelVersion: "6.8.0-1021",
      osImage: "Ubuntu 24.04.2 LTS",
      containerRuntimeVersion: "containerd://2.0.5",
      kubeletVersion: "v1.34.1",
      operatingSystem: "linux",
      architecture: "amd64",
    },
    images: images.map(({ tag, digest, bytes }) => ({ names: [digest, tag], sizeBytes: bytes })),
  };
}

export const nodeConditions = (sinceMs: number, nowMs: number) =>
  [
    ["MemoryPressure", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"],
    ["DiskPressure", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"],
    ["PIDPressure", "KubeletHasSufficientPID", "kubelet has sufficient PID available"],
    ["Ready", "KubeletReady", "kubelet is posting ready status"],
  ].map(([type, reason, message]) => ({
    type,
    status: type === "Ready" ? "True" : "False",
    lastHeartbeatTime: nowMs,
    lastTransitionTime: sinceMs,
    reason,
    message,
  }));
