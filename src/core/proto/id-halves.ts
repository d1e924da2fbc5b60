// Converts between a 64-bit id and its two halves, through two views of the same eight bytes. Arithmetic on
// a bigint would allocate at each step.
export const scratch32 = new Uint32Array(2);
export const scratch64 = new BigUint64Array(scratch32.buffer);
scratch64[0] = 1n;
/** The index of the lower half in `scratch32`, which depends on the machine's byte order. */
export const lowHalf = scratch32[0] === 1 ? 0 : 1;
export const highHalf = 1 - lowHalf;
