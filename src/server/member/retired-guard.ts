// Finds code that has kept a part of a database which a snapshot has replaced. Such code usually
// works for a while, with stale results, and crashes only if it must read a page of the closed file.
//
// Only the replaced objects are changed, so the guard adds no check to the current database.
import { assert } from "../../base/index.ts";

/** Makes each use of a public field or method of `part` fail an assertion, unless it `isAllowed`. */
export function forbidUse(part: object, isAllowed: (name: string) => boolean = () => false): void {
  const prototype = Object.getPrototypeOf(part) as object;
  const original = Object.create(prototype, Object.getOwnPropertyDescriptors(part)) as object;
  const names = new Set([...Object.keys(part), ...Object.getOwnPropertyNames(prototype)]);
  for (const name of names) {
    if (name in Object.prototype) continue;
    const check = (): void => assert(isAllowed(name), "a replaced database is not used");
    Object.defineProperty(part, name, {
      get(): unknown {
        check();
        return Reflect.get(original, name, part);
      },
      set(value: unknown) {
        check();
        Reflect.set(original, name, value);
      },
    });
  }
}
