// What the tests use of image.mjs.
export const bytecodeFlags: readonly string[];
