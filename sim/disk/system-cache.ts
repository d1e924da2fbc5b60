// Stands in for the system's cache of a file, and counts the pages that the main thread waits for.
import type { DiskFile } from "../../src/io/host/index.ts";

const pageBytes = 4096;

export class SystemCache {
  /** Pages that `readInto` found cold since the last `drop`. */
  waitedPages = 0;
  /** Pages that prefetches loaded since then. */
  prefetchedPages = 0;
  readonly #loaded = new Set<number>();
  readonly #defer: (prefetch: () => void) => void;

  /** `defer` decides when a prefetch happens. */
  constructor(defer: (prefetch: () => void) => void) {
    this.#defer = defer;
  }

  /** Changes the file so that it goes through this cache. */
  attach(file: DiskFile): DiskFile {
    const [readInto, write] = [file.readInto.bind(file), file.write.bind(file)];
    return Object.assign(file, {
      readInto: (target, start, length, position) => {
        this.waitedPages += this.#load(position, length);
        return readInto(target, start, length, position);
      },
      readCached: (target, start, length, position) => {
        const isLoaded = pagesOf(position, length).every((id) => this.#loaded.has(id));
        if (isLoaded) return readInto(target, start, length, position);
        target.fill(0xee, start, start + length);
        return undefined;
      },
      prefetch: (extents, done) =>
        this.#defer(() => {
          for (const { position, length } of extents) {
            this.prefetchedPages += this.#load(position, length);
          }
          done();
        }),
      write: (bytes, position) => {
        this.#load(position, bytes.length);
        write(bytes, position);
      },
    } satisfies Partial<DiskFile>);
  }

  drop(): void {
    this.#loaded.clear();
    this.waitedPages = 0;
    this.prefetchedPages = 0;
  }

  #load(position: number, length: number): number {
    const before = this.#loaded.size;
    for (const id of pagesOf(position, length)) this.#loaded.add(id);
    return this.#loaded.size - before;
  }
}

function pagesOf(position: number, length: number): number[] {
  const first = Math.floor(position / pageBytes);
  const end = Math.ceil((position + length) / pageBytes);
  return Array.from({ length: end - first }, (_, at) => first + at);
}
