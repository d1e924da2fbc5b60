// The chart under `helm lint` and `helm template`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { retentionFlags } from "../../../src/backup/flags/index.ts";
import { run } from "../../e2e/command.ts";
import { condaProgram } from "../conda.ts";
import { chart, helm, podValues, render, type Rendered, withChoices } from "./helm.ts";

const skip = condaProgram("helm") === undefined && "it needs micromamba, or helm in KUBERNETES_BIN";

const everything = {
  auth: { rootPassword: "secret" },
  tls: { certManager: { issuerRef: { name: "ca", kind: "ClusterIssuer" } } },
  backup: { s3: { bucket: "etcd" } },
  metrics: { podMonitor: true, alerts: true, labels: { release: "prometheus" } },
  ...podValues,
};

const specOf = (objects: readonly Rendered[], kind: string): Rendered["spec"] =>
  objects.find((object) => object.kind === kind)!.spec;

test("helm lint accepts the defaults, every feature and a restore", { skip }, async () => {
  for (const values of [{}, everything, { ...everything, restore: { enabled: true } }]) {
    const { code, stdout } = await helm(["lint", "--strict", chart], withChoices(values));
    assert.equal(code, 0, stdout);
  }
});

test("wrong values are refused with their cause", { skip }, async () => {
  const cases: readonly (readonly [object, RegExp])[] = [
    [{ replicas: 3 }, /'replicas' not allowed/],
    [{ replicaCount: -1 }, /replicaCount/],
    [{ members: 4 }, /more than replicaCount/],
    [{ image: { repository: "" } }, /repository/],
    [{ extraArgs: ["--force-new-cluster"] }, /extraArgs/],
    [{ auth: { rootPassword: "a", existingSecret: "b" } }, /not both/],
    [{ auth: { none: true, existingSecret: "b" } }, /not both/],
    [{ auth: { rootPassword: "ü".repeat(40) } }, /72 bytes/],
    [{ backup: { s3: { endpoint: "minio:9000" } } }, /need backup.s3.bucket/],
    [{ restore: { enabled: true } }, /need backup.s3.bucket/],
    [{ metrics: { alerts: true } }, /needs metrics.podMonitor/],
  ];
  for (const [values, reason] of cases)
    assert.match((await helm(["template", "db", chart], withChoices(values))).stderr, reason);
});

test(
  "cert-manager's secret is mounted, and names the members and the Service",
  { skip },
  async () => {
    const objects = await render(everything);
    const { secretName, dnsNames } = specOf(objects, "Certificate");
    assert.ok(
      JSON.stringify(specOf(objects, "StatefulSet")).includes(
        `"secretName":"${String(secretName)}"`,
      ),
    );
    for (const name of ["*.db-quorate-members.shop.svc.cluster.local", "db-quorate.shop.svc"])
      assert.ok((dnsNames as string[]).includes(name), name);
  },
);

test(
  "a parent's global values, a digest and the ordinary values take effect",
  { skip },
  async () => {
    const digest = `sha256:${"a".repeat(64)}`;
    const objects = await render({
      global: {
        imageRegistry: "mirror.example",
        imagePullSecrets: ["a", { name: "b" }],
        storageClass: "ssd",
      },
      image: { digest },
      affinity: { nodeAffinity: {} },
      commonLabels: { owner: "shop" },
      service: { type: "LoadBalancer" },
      autoCompactionMode: "revision",
      autoCompactionRetention: 1_000_000,
    });
    const text = JSON.stringify(specOf(objects, "StatefulSet"));
    const expected = [
      `"mirror.example/quorate@${digest}"`,
      '"imagePullSecrets":[{"name":"a"},{"name":"b"}]',
      '"storageClassName":"ssd"',
      '"affinity":{"nodeAffinity":{}}',
      '"--auto-compaction-mode=revision","--auto-compaction-retention=1000000"',
    ];
    for (const part of expected) assert.ok(text.includes(part), part);
    assert.equal(specOf(objects, "Service")["type"], "LoadBalancer");
    for (const object of objects) assert.match(JSON.stringify(object.metadata), /"owner":"shop"/);
  },
);

test("empty labels, a large number and a final slash are read as meant", { skip }, async () => {
  const values = {
    podLabels: null,
    metrics: { podMonitor: true, labels: null },
    global: { imageRegistry: "mirror.example/" },
    backup: { s3: { bucket: "etcd" }, flags: { "snapshot-retention": 1_000_000 } },
  };
  const text = JSON.stringify(await render(values));
  assert.match(text, /"mirror.example\/quorate:/);
  assert.match(text, /snapshot-retention=1000000"/);
  await render({ ...values, restore: { enabled: true } });
});

test(
  "neither Helm nor Argo CD removes the restored claim after the restore",
  { skip },
  async () => {
    const objects = await render({ ...everything, restore: { enabled: true } });
    const { annotations } = objects.find(({ kind }) => kind === "PersistentVolumeClaim")!.metadata;
    assert.equal(annotations!["helm.sh/resource-policy"], "keep");
    assert.equal(annotations!["argocd.argoproj.io/sync-options"], "Prune=false");
  },
);

test(
  "the chart fails until the values choose authentication and a retention",
  { skip },
  async () => {
    const valueFrom = { secretKeyRef: { name: "minio", key: "root-password" } };
    const cases: readonly (readonly [values: object, named: string[]])[] = [
      [{}, ["auth.none=true", "historyRetention=none"]],
      [{ auth: { none: false }, historyRetention: "720h" }, ["auth.none=true"]],
      [{ tls: { existingSecret: "tls" }, historyRetention: "none" }, ["auth.none=true"]],
      [{ auth: { none: true }, autoCompactionRetention: null }, ["historyRetention=none"]],
      [{ auth: { existingSecret: "root" }, autoCompactionRetention: "1h" }, []],
      [{ auth: { rootPassword: "secret" }, autoCompactionRetention: 0 }, []],
      [{ extraArgs: ["--quorate-root-password-file=/a", "--auto-compaction-retention=1h"] }, []],
      [
        {
          extraEnv: [
            { name: "ETCD_ROOT_PASSWORD", valueFrom },
            { name: "ETCD_AUTO_COMPACTION_RETENTION", value: "1h" },
          ],
        },
        [],
      ],
      [
        {
          extraArgs: ["--quorate-root-password-file="],
          extraEnv: [
            { name: "AWS_SECRET_ACCESS_KEY", valueFrom },
            { name: "ETCD_ROOT_PASSWORD", value: "" },
            { name: "NOTE", value: "history-retention" },
          ],
        },
        ["auth.none=true", "historyRetention=none"],
      ],
    ];
    for (const [values, named] of cases)
      for (const flags of [[], ["--is-upgrade"]]) {
        const { code, stderr } = await helm(["template", "db", chart, ...flags], values);
        assert.deepEqual(stderr.match(/auth\.none=true|historyRetention=none/g) ?? [], named);
        assert.equal(code, Number(named.length > 0), stderr);
      }
    assert.doesNotMatch(JSON.stringify(await render({})), /RETENTION|retention|password/);
    assert.match(
      JSON.stringify(await render({ historyRetention: "720h" })),
      /RETENTION","value":"720h"/,
    );
  },
);

test("the guard and the bump are on unless the values turn them off", { skip }, async () => {
  const flagsOf = async (backup: object, restore: object = {}): Promise<string[]> => {
    const objects = await render({ backup: { existingClaim: "backups", ...backup }, restore });
    return JSON.stringify(objects).match(/--[\w-]*(?:guard|bump)[\w=-]*/g) ?? [];
  };
  const guard = "--quorate-backup-guard-bootstrap";
  assert.deepEqual(await flagsOf({}), [guard]);
  assert.deepEqual(await flagsOf({ guardBootstrap: false }), [`${guard}=false`]);
  assert.equal((await flagsOf({ flags: { "guard-bootstrap": false } })).at(-1), `${guard}=false`);
  assert.deepEqual(await flagsOf({ existingClaim: "" }), []);
  assert.deepEqual(await flagsOf({}, { enabled: true }), ["--auto-bump=true"]);
  assert.deepEqual(await flagsOf({}, { enabled: true, autoBump: false }), ["--auto-bump=false"]);
  const args = ["--bump-revision=1000"];
  assert.deepEqual(await flagsOf({}, { enabled: true, args }), args);
});

test(
  "a command in a pod gets the members' storage, but not their retention",
  { skip },
  async () => {
    const flags = Object.fromEntries(retentionFlags.map(({ name }) => [name, "3"]));
    const text = JSON.stringify(await render({ backup: { existingClaim: "backups", flags } }));
    assert.deepEqual(text.match(/QUORATE_BACKUP_\w+/g), ["QUORATE_BACKUP_DIR"]);
    for (const { name } of retentionFlags) assert.ok(text.includes(`--quorate-backup-${name}=3`));
  },
);

test("the longest name of a release gives valid names", { skip }, async () => {
  for (const { kind, metadata } of await render(everything, "a".repeat(53)))
    assert.ok(metadata.name.length <= (kind === "StatefulSet" ? 52 : 63), metadata.name);
});

test(
  "Prometheus accepts the alerts, and each metric in them is this cluster's",
  { skip },
  async () => {
    const spec = specOf(await render(everything), "PrometheusRule");
    const { groups } = spec as { groups: { rules: { expr: string }[] }[] };
    assert.equal(groups.length, 2);
    assert.match(JSON.stringify(groups), /or label_replace\(count by \(job\) \(up\S+\) < 3,/);
    for (const { expr } of groups.flatMap(({ rules }) => rules)) {
      assert.match(expr, /\{job="shop\/db-quorate"[,}]/);
      assert.doesNotMatch(expr, /\b(?:etcd|quorate)_\w+\b(?!\{job=)/);
    }
    const { code, stderr } = await run("sh", ["-c", "cat | promtool check rules /dev/stdin"], {
      input: JSON.stringify(spec),
    });
    assert.equal(code, 0, stderr);
  },
);

test(
  "the console is one pod beside the members, which reaches each of them",
  { skip },
  async () => {
    const shared = { publicUrl: "https://config.example", trustedProxies: ["10.0.0.0/8"] };
    assert.ok((await render(everything)).every(({ kind }) => kind !== "Deployment"));
    const { template } = specOf(await render({ ...everything, console: shared }), "Deployment") as {
      template: { metadata: { labels: object }; spec: { containers: [{ command: string[] }] } };
    };
    const members = [0, 1, 2].map(
      (at) => `https://db-quorate-${at}.db-quorate-members.shop.svc.cluster.local:2379`,
    );
    assert.deepEqual(template.spec.containers[0].command.slice(2), [
      "--listen=0.0.0.0:2378",
      "--public-url=https://config.example",
      `--endpoints=${members.join()}`,
      "--trusted-proxy=10.0.0.0/8",
      "--cacert=/etc/quorate/tls/ca.crt",
      "--cert=/etc/quorate/tls/tls.crt",
      "--key=/etc/quorate/tls/tls.key",
    ]);
    assert.partialDeepStrictEqual(template.metadata.labels, {
      "app.kubernetes.io/name": "quorate-console",
    });
    await render({ console: { publicUrl: shared.publicUrl, httpsSecret: "web" } });
    await assert.rejects(
      render({ console: { publicUrl: shared.publicUrl } }),
      /needs console.httpsSecret/,
    );
  },
);

test("the events' pod keeps its position, and gets its secrets from files", { skip }, async () => {
  const podOf = async (values: object): Promise<string | undefined> =>
    JSON.stringify(
      (await render(values)).find(({ metadata }) => metadata.name === "db-quorate-events")?.spec,
    );
  assert.equal(await podOf(everything), undefined);
  const events = { enabled: true, loginSecret: "login", webhookSecret: "chat", signed: true };
  const shared = { publicUrl: "https://config.example", httpsSecret: "web" };
  const pod = await podOf({
    ...everything,
    console: shared,
    events: { ...events, args: ["--app=shop"] },
  });
  for (const part of [
    '"--follow","--state=/var/lib/quorate-events/state.json"',
    '"--console-url=https://config.example"',
    '"--webhook-file=/etc/quorate/webhook/url","--signing-key-file=/etc/quorate/webhook/signing-key"',
    '"--key=/etc/quorate/tls/tls.key","--app=shop"',
    '"secretName":"chat"',
    '"name":"login","key":"user"',
    '"volumeClaimTemplates"',
  ])
    assert.ok(pod!.includes(part), `${part} is in ${pod}`);
  assert.doesNotMatch((await podOf({ events: { enabled: true } }))!, /webhook|ETCDCTL_USER/);
  await assert.rejects(podOf({ ...everything, events: { enabled: true } }), /events.loginSecret/);
  await assert.rejects(podOf({ events: { enabled: true, signed: true } }), /events.webhookSecret/);
});

test("the console and the events each take their own CA", { skip }, async () => {
  const extras = (name: string): object => ({
    extraEnv: [{ name: "NODE_EXTRA_CA_CERTS", value: `/${name}/ca.crt` }],
    extraVolumes: [{ name, configMap: { name } }],
    extraVolumeMounts: [{ name, mountPath: `/${name}` }],
  });
  const objects = await render({
    ...everything,
    console: { publicUrl: "https://config.example", httpsSecret: "web", ...extras("console-ca") },
    events: { enabled: true, loginSecret: "login", ...extras("events-ca") },
  });
  for (const pod of ["console", "events"]) {
    const { spec } = objects.find(
      ({ kind, metadata }) => kind !== "Service" && metadata.name === `db-quorate-${pod}`,
    )!;
    const name = `${pod}-ca`;
    const container = {
      env: [{ value: `/${name}/ca.crt` }],
      volumeMounts: [{ name, mountPath: `/${name}` }],
    };
    assert.partialDeepStrictEqual(spec["template"], {
      spec: { containers: [container], volumes: [{ name, configMap: { name } }] },
    });
    // The members' volumes may hold their keys.
    assert.doesNotMatch(JSON.stringify(spec), /audit/);
  }
});

test("every StatefulSet has a name for which Kubernetes makes pods", { skip }, async () => {
  const objects = await render({ events: { enabled: true } }, "a".repeat(53));
  const names = objects.flatMap(({ kind, metadata }) =>
    kind === "StatefulSet" ? metadata.name : [],
  );
  assert.equal(new Set(names).size, 2);
  for (const name of names) assert.ok(name.length <= 52, name);
});

test("the providers' file reaches the members as it was written", { skip }, async () => {
  const providersFile = "providers:\n  - require: { id: 0123456789 } # {{ text }}\n";
  const renderWith = (text: string): Promise<Rendered[]> =>
    render({ ...everything, auth: { ...everything.auth, providersFile: text } });
  const objects = await renderWith(providersFile);
  const named = (name: string): unknown => objects.find(({ metadata }) => metadata.name === name);
  assert.deepEqual((named("db-quorate-providers") as { data: object }).data, {
    "providers.yaml": providersFile,
  });
  assert.doesNotMatch(
    JSON.stringify((named("db-quorate-sign-on") as Rendered).spec),
    /commonName|dnsNames|server auth/,
  );
  const pods = JSON.stringify(specOf(objects, "StatefulSet"));
  assert.match(
    pods,
    /"automountServiceAccountToken":false.*--quorate-auth-providers=.*"db-quorate-providers"/,
  );
  const withToken = `${providersFile}    tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token\n`;
  assert.match(
    JSON.stringify(specOf(await renderWith(withToken), "StatefulSet")),
    /"automountServiceAccountToken":true/,
  );
  await assert.rejects(renderWith("providers.yaml"), /use --set-file/);
});
