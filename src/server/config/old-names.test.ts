import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfigText } from "./config-file.ts";
import type { Config } from "./config.ts";
import { parseFlags } from "./flags.ts";
import { configFrom } from "./read-config.ts";

const configOf = (words: string, environment: Record<string, string> = {}): Config =>
  configFrom(parseFlags(words.split(" ").filter(Boolean), environment));
const notesOf = ({ oldSettings }: Config): string[] =>
  oldSettings.map(({ setting, text, isLost }) => `${isLost ? "lost: " : ""}${setting} ${text}`);

test("an old name takes effect as a flag, a variable and a key, with a warning", async () => {
  const configs = [
    configOf(
      "--experimental-initial-corrupt-check --experimental-watch-progress-notify-interval 5s",
    ),
    configOf("", {
      ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK: "True",
      ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: "5s",
    }),
    configFrom(
      await readConfigText(
        "experimental-initial-corrupt-check: true\n" +
          "experimental-watch-progress-notify-interval: 5000000000\n",
      ),
    ),
  ];
  for (const config of configs) {
    assert.deepEqual([config.checksInitially, config.watchProgressNotifyMs], [true, 5000]);
    assert.equal(config.settings.get("feature-gates"), "InitialCorruptCheck=true");
    assert.equal(config.oldSettings.length, 2);
  }
  assert.deepEqual(notesOf(configs[1]!), [
    "ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK is deprecated; use InitialCorruptCheck=true in ETCD_FEATURE_GATES",
    "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL is deprecated; use ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL",
  ]);
});

test("the new name wins over the old, wherever each is given", () => {
  const old = "--experimental-corrupt-check-time=1s --experimental-initial-corrupt-check";
  for (const config of [
    configOf(`--corrupt-check-time=2s --feature-gates=InitialCorruptCheck=false ${old}`),
    configOf(old, {
      ETCD_CORRUPT_CHECK_TIME: "2s",
      ETCD_FEATURE_GATES: "InitialCorruptCheck=false",
    }),
    configOf("--corrupt-check-time=2s", { ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME: "1s" }),
    configOf("--experimental-corrupt-check-time=2s", {
      ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME: "1s",
    }),
  ])
    assert.deepEqual([config.corruptCheckMs, config.checksInitially], [2000, false]);
  const { gates } = configOf(`--feature-gates=CompactHashCheck=true ${old}`);
  assert.deepEqual([gates.CompactHashCheck, gates.InitialCorruptCheck], [true, true]);
});

test("an old variable or key that would prevent a start only warns, and the others still count", async () => {
  const config = configOf("", {
    ETCD_ENABLE_V2: "true",
    ETCD_PROXY: "off",
    ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME: "soon",
    ETCD_EXPERIMENTAL_COMPACT_HASH_CHECK_TIME: "0s",
    ETCD_EXPERIMENTAL_ENABLE_LEASE_CHECKPOINT_PERSIST: "true",
    ETCD_EXPERIMENTAL_ENABLE_LEASE_CHECKPOINT: "true",
  });
  assert.deepEqual([config.corruptCheckMs, config.leaseCheckpointPersist], [0, true]);
  assert.deepEqual(
    notesOf(config).filter((note) => note.startsWith("lost")),
    [
      "lost: ETCD_ENABLE_V2 is ignored: etcd 3.7 has no API v2",
      "lost: ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME is ignored: its value is invalid",
      "lost: ETCD_EXPERIMENTAL_COMPACT_HASH_CHECK_TIME is ignored: --compact-hash-check-time must be >0 (set to 0s)",
    ],
  );
  const file =
    "experimental-corrupt-check-time: 5m\nexperimental-enable-lease-checkpoint-persist: true";
  assert.deepEqual(
    configFrom(await readConfigText(file)).oldSettings.map(({ isLost }) => isLost),
    [true, true],
  );
});

test("the check of a peer's certificate is turned off by the old flag, but not by a variable or key", async () => {
  const name = "experimental-peer-skip-client-san-verification";
  const skips = ({ settings }: Config): unknown =>
    settings.get("peer-skip-client-san-verification");
  assert.equal(skips(configOf(`--${name}`)), "true");
  for (const config of [
    configOf("", { ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION: "true" }),
    configFrom(await readConfigText(`${name}: true`)),
  ]) {
    assert.equal(skips(config), "false");
    assert.match(notesOf(config)[0]!, /^lost: .* it would weaken TLS; if you need it, use /);
  }
});

test("an old flag is refused if its value is invalid or asks for what is gone", () => {
  assert.equal(
    configOf("--enable-v2=false --proxy off --proxy-dial-timeout=1").oldSettings.length,
    3,
  );
  assert.throws(() => configOf("--enable-v2"), /etcd 3.7 has no API v2/);
  assert.throws(() => configOf("--proxy=on"), /etcd 3.7 has no v2 proxy/);
  assert.throws(() => configOf("--experimental-corrupt-check-time=soon"), /invalid value "soon"/);
  assert.throws(() => configOf("--experimental-compact-hash-check-time=0s"), /must be >0/);
});
