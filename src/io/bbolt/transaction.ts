import { assert } from "../../base/index.ts";
import type { Meta } from "./format/meta.ts";
import { FileImage, type SeenPages } from "./image.ts";
import type { Pager } from "./pages/pager.ts";
import { View } from "./view.ts";

/**
 * A view that later commits do not change: the pages it can see are not written over until it is
 * closed. Long-lived ones make the file grow.
 */
export class ReadTransaction extends View {
  readonly #pager: Pager;
  readonly #seen: SeenPages;
  readonly #end: () => void;
  #isOpen = true;

  constructor(pager: Pager, meta: Meta, seen: SeenPages, end: () => void) {
    super(pager, meta);
    this.#pager = pager;
    this.#seen = seen;
    this.#end = end;
  }

  /** A consistent copy of the file, to be read while this is open. */
  image(): FileImage {
    assert(this.#isOpen, "an image is read from an open transaction");
    return new FileImage(this.#pager, this.meta, this.#seen);
  }

  /** Closing twice is harmless. */
  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#end();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
