// Runs Quorate with the flags and probes of kubeadm's static pod (phases/etcd/local.go of Kubernetes
// 1.34), and connects as the API server does.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import {
  type TestCertificates,
  makeTestCertificates,
} from "../integration/tls/test-certificates.ts";
import { CertificateFolder } from "../integration/tls/certificates.ts";
import { etcdctl } from "./command.ts";
import { freePorts, ServerProcess } from "./server-process.ts";

const folder = new CertificateFolder();
let certs: TestCertificates;
before(async () => {
  certs = await makeTestCertificates(folder);
});
after(() => folder[Symbol.dispose]());

/** The probes of current and older kubeadm releases. */
const probes = [
  "/livez",
  "/readyz",
  "/health?exclude=NOSPACE&serializable=true",
  "/health?serializable=false",
];

test("a member starts with kubeadm's flags, answers its probes and serves the apiserver", async () => {
  const [client = 0, peer = 0, metrics = 0] = await freePorts(3);
  const { ca, server } = certs;
  const [own, others] = [`https://127.0.0.1:${client}`, `https://127.0.0.1:${peer}`];
  await using member = await ServerProcess.start({
    kind: "quorate",
    flags: [
      `--advertise-client-urls=${own}`,
      `--cert-file=${server.certFile}`,
      "--client-cert-auth=true",
      "--feature-gates=InitialCorruptCheck=true",
      `--initial-advertise-peer-urls=${others}`,
      `--initial-cluster=control-plane=${others}`,
      `--key-file=${server.keyFile}`,
      `--listen-client-urls=${own}`,
      `--listen-metrics-urls=http://127.0.0.1:${metrics}`,
      `--listen-peer-urls=${others}`,
      "--name=control-plane",
      `--peer-cert-file=${server.certFile}`,
      "--peer-client-cert-auth=true",
      `--peer-key-file=${server.keyFile}`,
      `--peer-trusted-ca-file=${ca.certFile}`,
      "--snapshot-count=10000",
      `--trusted-ca-file=${ca.certFile}`,
      "--watch-progress-notify-interval=5s",
    ],
  });
  const good = certs.clients.get("good")!;
  const tls = [`--cacert=${ca.certFile}`, `--cert=${good.certFile}`, `--key=${good.keyFile}`];
  const put = await etcdctl(own, [...tls, "put", "/registry/a", "b"]);
  assert.equal(put.stdout, "OK\n", put.stderr);
  for (const path of probes) {
    const { status } = await fetch(`http://127.0.0.1:${metrics}${path}`);
    assert.equal(status, 200, path);
  }
  const text = await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
  assert.match(text, /^etcd_server_has_leader 1$/m);
  // Restart, as a pod does. The initial corruption check must pass.
  await member.end("SIGTERM");
  await member.restart();
  const get = await etcdctl(own, [...tls, "get", "/registry/a", "--print-value-only"]);
  assert.equal(get.stdout, "b\n", get.stderr);
});
