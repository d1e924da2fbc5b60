// The scenarios of etcd's robustness suite. Each runs writers, watchers and compactions under a fault, and
// then checks linearizability, the watch guarantees, and the members' hashes and logs.
const trafficProfiles = [
  "EtcdHighTraffic",
  "EtcdTrafficDeleteLeases",
  "KubernetesHighTraffic",
  "KubernetesLowTraffic",
];

/** Each picks a random fault that suits the cluster's size. */
const exploratory = ["ClusterOfSize1", "ClusterOfSize3"].flatMap((size) =>
  trafficProfiles.map((profile) => `TestRobustnessExploratory/${profile}/${size}`),
);

/** Bugs that etcd had, under the fault that showed them. */
const regressions = [14370, 14685, 13766, 15220, 17529, 17780, 19179, 18089, 20221, 15271].map(
  (issue) => `TestRobustnessRegression/Issue${issue}`,
);

export const robustnessScenarios: readonly string[] = [...regressions, ...exploratory];
