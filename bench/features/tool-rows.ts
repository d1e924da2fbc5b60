// etcdctl, etcdutl, backups and the test server against Go's programs. All of them talk to Go's etcd.
import { type Group, noPeer } from "./row.ts";
import { fill, scripted, Shell, startServer, watchUntil } from "./stage.ts";

const sameOutput = "test -s out; cksum <out";
const lastKey = "$(printf keys/%08d $((N - 1)))";
const restore = "etcdutl snapshot restore snapshot.db --data-dir=data";
const restored = {
  before: "rm -rf data",
  check: "test $(stat -c%s data/member/snap/db) -gt $((500 * N))",
};
const once = { small: 1 };

export const tools: Group<Shell> = {
  name: "tools",
  title: "etcdctl, etcdutl and backups",
  peer: "Go's",
  sizes: { small: 1000, large: 100_000 },
  warmUps: { small: 1, large: 0 },
  async start(n, owner) {
    const { etcd, endpoint } = await startServer("etcd", owner);
    await fill(etcd, "keys/", n);
    await fill(etcd, "large/", n / 20, 10_000);
    const shell = owner.use(new Shell(endpoint, n));
    await shell.run(`etcdctl snapshot save snapshot.db; ${restore}; mv data stopped`);
    return shell;
  },
  rows: [
    {
      name: "etcdctl-get",
      title: "`etcdctl get` of N key",
      sizes: once,
      sample: scripted({ ours: "etcdctl get keys/00000000", check: sameOutput }),
    },
    {
      name: "etcdctl-list",
      title: "`etcdctl get` of N keys",
      sample: scripted({ ours: "etcdctl get keys/ --prefix", check: sameOutput }),
    },
    {
      name: "etcdctl-json",
      title: "`etcdctl get -w json` of N keys",
      goals: { large: { atMost: 1.2 } },
      sample: scripted({ ours: "etcdctl get keys/ --prefix -w json", check: sameOutput }),
    },
    {
      name: "etcdctl-watch",
      title: "`etcdctl watch` of N events",
      sample: scripted({ ours: watchUntil("keys/ --prefix", lastKey), check: sameOutput }),
    },
    {
      name: "etcdctl-watch-json",
      title: "`etcdctl watch -w json` of N events",
      sample: scripted({
        ours: watchUntil("keys/ --prefix -w json", `$(printf ${lastKey} | base64)`),
        check: sameOutput,
      }),
    },
    {
      name: "etcdctl-members",
      title: "`etcdctl member list -w table`",
      sizes: once,
      sample: scripted({ ours: "etcdctl member list -w table", check: sameOutput }),
    },
    {
      name: "snapshot-save",
      title: "`etcdctl snapshot save` of N keys",
      sample: scripted({
        ours: "etcdctl snapshot save saved.db",
        check: "etcdutl snapshot status saved.db | cut -d, -f2,3; rm saved.db",
      }),
    },
    {
      name: "snapshot-status",
      title: "`etcdutl snapshot status` of N keys",
      sample: scripted({ ours: "etcdutl snapshot status snapshot.db", check: sameOutput }),
    },
    {
      name: "snapshot-restore",
      title: "`etcdutl snapshot restore` of N keys",
      sample: scripted({ ...restored, ours: restore }),
    },
    {
      name: "etcdutl-hashkv",
      title: "`etcdutl hashkv` of N keys",
      sample: scripted({ ours: "etcdutl hashkv stopped/member/snap/db", check: sameOutput }),
    },
    {
      name: "etcdutl-defrag",
      title: "`etcdutl defrag` of N keys",
      sample: scripted({
        before: "rm -rf data; cp -r stopped data; touch -d 2000-01-01 data/member/snap/db",
        ours: "etcdutl defrag --data-dir=data",
        check: "test data/member/snap/db -nt snapshot.db; etcdutl hashkv data/member/snap/db",
      }),
    },
    {
      name: "backup-save",
      title: "`quorate backup save` of N keys",
      peer: "`snapshot save`, `gzip -1`",
      sample: scripted({
        before: "rm -rf saved; mkdir saved",
        ours: "quorate backup save --dir=saved",
        theirs: "etcdctl snapshot save saved/db; gzip -1 saved/db",
        check: "test $(du -sb saved | cut -f1) -gt $((250 * N))",
      }),
    },
    {
      name: "restore",
      title: "`quorate restore` of N keys",
      peer: "`etcdutl snapshot restore`",
      goals: { large: { atMost: 2.5 } },
      sample: scripted({
        before: `${restored.before}; test -d backup || quorate backup save --dir=backup`,
        ours: "quorate restore --dir=backup --data-dir=data",
        theirs: restore,
        check: restored.check,
      }),
    },
    {
      name: "test-server",
      title: "`quorate test-server` for an empty test",
      peer: noPeer,
      sizes: once,
      sample: scripted({
        ours: "quorate test-server -- printenv ETCD_ADDR",
        check: "grep -c ^127.0.0.1: out",
      }),
    },
    {
      name: "etcdctl-put",
      title: "`etcdctl put` of N key",
      sizes: once,
      sample: scripted({
        ours: "etcdctl put key $ROUND",
        check: "etcdctl get key | grep -qx $ROUND",
      }),
    },
  ],
};
