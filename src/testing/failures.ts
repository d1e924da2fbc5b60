// Calls that fail because a test asked for it.
import { Code, errorByMessage } from "../core/errors/index.ts";
import { serviceDescriptors } from "../core/proto/index.ts";
import type { ServerCall, Status } from "../io/grpc/index.ts";

/**
 * The error for each method's next call, such as `{ nextPut: "leader changed" }`. One of etcd's
 * error messages gets etcd's status code, and any other message gets Unavailable.
 */
export type Failures = Readonly<Record<`next${string}`, string>>;

/** The client's names for two methods. */
const aliases: Readonly<Record<string, string>> = { Get: "Range", Delete: "DeleteRange" };

/**
 * Resolves a method's name. It throws for a misspelt one, which would otherwise let a test pass
 * without the failure being injected.
 */
function methodOf(name: string): string {
  const given = name.replace(/^next/, "");
  const method = aliases[given] ?? given;
  const known = Object.values(serviceDescriptors).flat();
  if (known.some((one) => one.name === method)) return method;
  throw new RangeError(
    `etcd has no method ${given}; try Put, Range, DeleteRange, Txn or LeaseGrant`,
  );
}

export class PlannedFailures {
  readonly #next = new Map<string, string[]>();

  plan(failures: Failures): void {
    for (const [name, message] of Object.entries(failures)) {
      const method = methodOf(name);
      const waiting = this.#next.get(method) ?? [];
      waiting.push(message);
      this.#next.set(method, waiting);
    }
  }

  clear(): void {
    this.#next.clear();
  }

  /** Returns the status that this call ends with, if a failure was planned for it. */
  take({ path, metadata }: Pick<ServerCall, "path" | "metadata">): Status | undefined {
    if (this.#next.size === 0) return undefined;
    // The client sends a guarded put or delete as a Txn, and names the method that it stands for.
    const message =
      this.#next.get(metadata.get("quorate-guarded") ?? "")?.shift() ??
      this.#next.get(path.slice(path.lastIndexOf("/") + 1))?.shift();
    if (message === undefined) return undefined;
    const known = errorByMessage(message) ?? errorByMessage(`etcdserver: ${message}`);
    return known ?? { code: Code.Unavailable, message };
  }
}
