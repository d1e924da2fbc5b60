// Stands in for node:path in the browser. Simulated members use only absolute paths without dots.

/** @public The bundler directs imports of node:path here. */
export const join = (...parts: string[]): string => parts.join("/").replaceAll(/\/+/g, "/");

/** @public */
export const resolve = (path: string): string => path;

/** @public */
export const dirname = (path: string): string => path.slice(0, path.lastIndexOf("/")) || "/";
