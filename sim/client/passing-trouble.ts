// Trouble that passes must not end anything long-lived: a slow cluster, and a password that comes late.
import { connect } from "../../src/client/index.ts";
import { hold } from "../judge/violation.ts";
import { endpoints, startQuietWorld } from "./quiet-world.ts";

const slowMs = 40_000;

/**
 * Delays every answer for a while. Throws a Violation if that costs a lock, or keeps a view behind. The
 * seed decides whether a client has one endpoint, and whether new connections are slow too.
 */
export async function runSlowCluster(
  seed: number,
  { delayMs, ttlSeconds }: { readonly delayMs: number; readonly ttlSeconds: number },
): Promise<void> {
  const host = startQuietWorld(seed);
  await host.runUntil(host.sleep(4000));
  // Simulated followers do not forward renewals, and a short lease has no time to find the leader.
  const isAlone = seed % 3 === 0 || ttlSeconds < 10;
  const leader = endpoints[host.world.members.findIndex(({ server }) => server!.lessor.isPrimary)]!;
  await using etcd = connect({ endpoints: isAlone ? leader : endpoints, host });
  const program = async (): Promise<void> => {
    const lock = await etcd.lock("job", { ttlSeconds });
    const view = await etcd.view("key");
    await host.sleep(host.source.below(ttlSeconds * 300));
    host.answerDelayMs = delayMs;
    host.greetingDelayMs = seed % 2 === 0 ? 0 : delayMs;
    // These calls make every member look down before the lease's first renewal.
    for (const _ of endpoints) etcd.get("key").catch(() => {});
    const endsMs = host.nowMs() + slowMs;
    await host.sleep(slowMs / 2);
    await etcd.put("key", "1", { timeoutMs: 60_000 });
    await view.until((now) => now.isCurrent && now.has("key"), { timeoutMs: 60_000 });
    await host.sleep(Math.max(0, endsMs - host.nowMs()));
    hold(lock.isHeld, "a slow cluster costs no lock", () => String(lock.lost.reason));
  };
  await host.runUntil(program());
}

/**
 * Changes a password, breaks the connections, and hands the client its new password five seconds later.
 * Throws unless everything that was open goes on.
 */
export async function runPasswordChange(seed: number): Promise<void> {
  const host = startQuietWorld(seed);
  let password = "old";
  await using root = connect({ endpoints, host, username: "root", password: "root" });
  await using etcd = connect({
    endpoints,
    host,
    credentials: () => ({ username: "app", password }),
  });
  const program = async (): Promise<void> => {
    for (const name of ["root", "app"]) {
      await root.auth.addUser(name, name === "root" ? name : password);
      await root.auth.grantRole(name, "root");
    }
    await root.auth.enable();
    await root.put("config/a", "1");
    const view = await etcd.view("config/");
    const watch = etcd.watch("config/a");
    await watch.ready;
    const lock = await etcd.lock("job");
    const registration = await etcd.registry("api").register("one", "here", { ttlSeconds: 30 });
    const leaders = etcd.election("boss").observe();
    const next = Promise.all([watch[Symbol.asyncIterator]().next(), leaders.next()]);
    next.catch(() => {});
    await host.sleep(host.source.below(12_000));

    await root.auth.changePassword("app", "new");
    for (const connection of host.connections) connection.close();
    await host.sleep(5000);
    const isKept = !view.isCurrent && view.get("config/a")?.text === "1";
    hold(isKept, "a view keeps its contents, and is not current", () => `${view.isCurrent}`);
    await root.put("config/a", "2");
    await root.delete(registration.key);
    await root.election("boss").campaign("root");
    password = "new";

    const texts = (await next).map(({ value }) => (value && "text" in value ? value.text : ""));
    hold(texts.join() === "2,root", "watches outlast a late password", () => texts.join());
    await view.until((now) => now.isCurrent && now.get("config/a")?.text === "2");
    await (await root.registry("api").instances()).until((now) => now.has("one"));
    hold(lock.isHeld, "a late password costs no lock", () => String(lock.lost.reason));
  };
  await host.runUntil(program());
}
