import {
  CorruptFileError,
  type Database,
  type PageRequest,
  type ReadTransaction,
} from "../bbolt/index.ts";
import { DiskError } from "../host/index.ts";

/** Pins the current state, and loads what `plan` asks for, one request after another. */
export function loadPages(
  database: Database,
  plan: (reader: ReadTransaction) => Generator<PageRequest, void>,
  done: () => void,
): void {
  const reader = database.beginRead();
  const requests = plan(reader);
  const resume = (): void => {
    try {
      while (database.prefetches) {
        const { value: request } = requests.next();
        if (request === undefined) break;
        if (database.prefetch(request, resume)) return;
      }
    } catch (error) {
      // The read that follows hits the same page, and reports the error.
      if (!(error instanceof CorruptFileError || error instanceof DiskError)) throw error;
    }
    reader.close();
    done();
  };
  resume();
}
