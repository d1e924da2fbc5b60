// quorate/testing: real members in this process, for testing programs that use etcd. Only the disk,
// clock and network differ: data stays in memory, time can be advanced, and faults can be injected.
// Servers listen only on loopback, and closing them releases all resources.
export type { Duration } from "./duration.ts";
export type { Failures } from "./failures.ts";
export { startTestCluster, TestCluster, type TestClusterOptions } from "./test-cluster.ts";
export { startTestEtcd, TestEtcd, type TestEtcdOptions } from "./test-etcd.ts";
