import { committingAll, type FileBackend } from "../io/backend/index.ts";
import { finished } from "../io/host/index.ts";
import { nodeClock } from "../io/host/node/index.ts";

/** Resolves when what was written to the backend is durable; see `committingAll`. */
export const commitAll = (backend: FileBackend): Promise<void> =>
  finished(nodeClock, committingAll(backend, nodeClock));
