// operations/sizes: what keys and their versions take in the database, by prefix.
export { type StoredSize, storedSizes } from "./stored-sizes.ts";
