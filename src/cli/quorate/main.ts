// bin/quorate.
import { delegates } from "./delegates.ts";

/** etcd's programs start without loading the tree of commands. */
async function main(argv: readonly string[]): Promise<number | void> {
  const [name = "", ...rest] = argv;
  if (Object.hasOwn(delegates, name)) return delegates[name as keyof typeof delegates](rest);
  return (await import("./run-quorate.ts")).runQuorate(argv);
}

void main(process.argv.slice(2)).then((code) => {
  // A server that keeps running sets its own exit code.
  if (code !== undefined && code !== 0) process.exitCode = code;
});
