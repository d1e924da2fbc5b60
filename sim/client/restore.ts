// A cluster is restored from a snapshot while a view, a watch and a lock are open. The restored cluster is
// a second world with the same id, which gets the writes up to the snapshot and then others.
import { connect, type Etcd, isRolledBack } from "../../src/client/index.ts";
import { hold } from "../judge/violation.ts";
import type { SimClientHost } from "./host.ts";
import { endpoints, startQuietWorld } from "./quiet-world.ts";

const prefix = "data/";

async function write(etcd: Etcd, era: string, count: number): Promise<void> {
  for (let at = 0; at < count; at++) await etcd.put(`${prefix}${at % 5}`, `${era} ${at}`);
}

async function restoredWorld(seed: number, kept: number, later: number): Promise<SimClientHost> {
  const host = startQuietWorld(seed);
  await using etcd = connect({ endpoints, host });
  await host.runUntil(write(etcd, "kept", kept).then(() => write(etcd, "later", later)));
  return host;
}

const textsOf = (pairs: Iterable<{ key: string; text: string }>): string =>
  Array.from(pairs, ({ key, text }) => `${key}=${text}`)
    .sort()
    .join();

/**
 * Throws a Violation unless the view reloads, the watch throws and the lock is lost. The seed decides
 * whether the restored cluster is still behind when the client comes back, or has overtaken the old one.
 */
export async function runRestore(seed: number): Promise<void> {
  const host = startQuietWorld(seed);
  const [kept, lost] = [1 + host.source.below(8), 1 + host.source.below(8)];
  const later = seed % 2 === 0 ? host.source.below(lost) : lost + 2 + host.source.below(8);
  const restored = await restoredWorld(seed, kept, later);
  await using etcd = connect({ endpoints, host });
  const program = async (): Promise<void> => {
    await write(etcd, "kept", kept);
    const lock = await etcd.lock("job", { ttlSeconds: 600 });
    const view = await etcd.view(prefix);
    const watch = etcd.watch({ prefix });
    await watch.ready;
    await write(etcd, "lost", lost);
    await host.sleep(200);
    host.isReachable = false;
    host.replaceWorld(restored.world);
    await host.sleep(200 + host.source.below(3000));
    hold(!view.isCurrent, "a view without a member is not current", () => `seed ${seed}`);
    host.isReachable = true;

    await view.until((now) => now.isCurrent);
    const [shown, stored] = [textsOf(view.values()), textsOf(await etcd.list({ prefix }).all())];
    hold(shown === stored, "a view follows a restore", () => `${shown} is not ${stored}`);
    try {
      for await (const event of watch) {
        const isOld = event.type === "put" && event.text.startsWith("lost");
        hold(isOld, "a watch does not mix two histories", () => JSON.stringify(event));
      }
    } catch (error) {
      if (!isRolledBack(error)) throw error;
    }
    await host.sleep(3000);
    hold(!lock.isHeld, "a restore that removes a lock tells its holder", () => `seed ${seed}`);
  };
  await host.runUntil(program(), 40_000);
}
