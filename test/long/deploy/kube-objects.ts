// The fields of Kubernetes' objects that the chart's tests read.

export interface Metadata {
  name: string;
  uid: string;
  generation?: number;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  deletionTimestamp?: string;
}

export interface Probe {
  httpGet: { path: string; port: string };
  periodSeconds: number;
  timeoutSeconds: number;
  failureThreshold: number;
}

export interface ContainerSpec {
  image: string;
  command: string[];
  env?: { name: string; value?: string; valueFrom?: { fieldRef: { fieldPath: string } } }[];
  envFrom?: { secretRef: { name: string } }[];
  ports?: { name: string; containerPort: number }[];
  volumeMounts: { name: string; mountPath: string; readOnly?: boolean }[];
  securityContext: { readOnlyRootFilesystem: boolean };
  startupProbe?: Probe;
  livenessProbe?: Probe;
  readinessProbe?: Probe;
}

export interface Volume {
  name: string;
  persistentVolumeClaim?: { claimName: string };
  secret?: { secretName: string; defaultMode: number; items?: { key: string; path: string }[] };
}

export interface Pod {
  metadata: Metadata;
  spec: {
    hostname?: string;
    subdomain?: string;
    nodeName?: string;
    restartPolicy: string;
    securityContext: { runAsUser: number; fsGroup: number };
    containers: [ContainerSpec];
    volumes: Volume[];
  };
}

export interface Service {
  metadata: Metadata;
  spec: { clusterIP: string; selector: Record<string, string>; publishNotReadyAddresses?: boolean };
}

export interface StatefulSet {
  metadata: Metadata;
  spec: { replicas: number };
  status: {
    observedGeneration?: number;
    replicas: number;
    updatedReplicas?: number;
    readyReplicas?: number;
  };
}
