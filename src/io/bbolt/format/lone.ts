// Very large elements. bbolt puts at least two elements into a leaf (node.go, `splitTwo`), so it
// rewrites a large record whenever another is added after it. The format does not require that. We
// give each "long" element a leaf of its own, called a "lone" leaf, which stays in place when its
// neighbours change.
import { headerBytes, type Page } from "./page.ts";

const loneBytesMin = 64 * 1024;

/** Whether an element of a leaf is so long that it gets a page of its own. */
export const isLong = (keyLength: number, valueLength: number): boolean =>
  headerBytes + keyLength + valueLength > loneBytesMin;

/** Whether a page is a leaf with nothing but one long element. Its first 4 KiB are enough to tell. */
export const isLone = (page: Page): boolean =>
  page.isLeaf &&
  page.count === 1 &&
  page.leafFlags(0) === 0 &&
  isLong(page.leafKeyLength(0), page.leafValueLength(0));
