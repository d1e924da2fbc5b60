// Turns the ports' durability callbacks into promises.
import type { FileBackend } from "../io/backend/index.ts";
import { settled } from "../io/host/index.ts";

/**
 * Commits what was written to the backend; resolves when it is durable. A member waits for space on a full
 * disk; here its error is thrown, and the file is as it was.
 */
export async function commitAll(backend: FileBackend): Promise<void> {
  let isDone = false;
  const committed = settled((done) =>
    backend.commit((error) => {
      isDone = true;
      done(error);
    }),
  );
  // A rejection is handled below, after the loop.
  committed.catch(() => {});
  while (!isDone) {
    while (backend.maybeCommit(performance.now()));
    if (backend.fullError !== undefined) throw backend.fullError;
    await nextTurn();
  }
  await committed;
}

const nextTurn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));
