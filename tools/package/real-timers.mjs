// The timers of the client and the test server. A test runner's fake timers replace the global ones, and
// a connection whose timers never fire hangs. These are taken when the library loads.
const timers = process.getBuiltinModule("node:timers");

/** Fake timers may be installed already. Those of Jest and Vitest keep the original in their clock. */
const real = (owner, name) => owner[name].clock?.[`_${name}`] ?? owner[name];

export const setTimeout = real(timers, "setTimeout");
export const clearTimeout = real(timers, "clearTimeout");
export const setInterval = real(timers, "setInterval");
export const clearInterval = real(timers, "clearInterval");
export const setImmediate = real(timers, "setImmediate");
export const clearImmediate = real(timers, "clearImmediate");
export const queueMicrotask = real(globalThis, "queueMicrotask");
export const nextTick = real(process, "nextTick");
