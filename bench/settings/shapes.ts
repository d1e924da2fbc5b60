// The settings that the measurements store, in several shapes.
import { type Etcd, op } from "../../src/client/index.ts";

const textOf = (index: number): string => `value-${index}-`.padEnd(40, "x");

/** Each returns the keys of one setting, with their values. */
export const shapes = {
  groups: (index) => [[`app/group${index % 20}/setting${index}`, textOf(index)]],
  flat: (index) => [[`app/setting${index}`, String(index)]],
  deep: (index) => [[`app/n${String(index).padStart(6, "0").split("").join("/n")}`, textOf(index)]],
  items: (index) => [[`app/list${index >> 3}[${index & 7}]/host`, textOf(index)]],
  lists: (index) => [[`app/setting${index}`, JSON.stringify([index, textOf(index), true])]],
  marked: (index) => [
    [`app/setting${index}`, String(index)],
    [`app/setting${index}~string/`, ""],
  ],
  layers: (index) => [[`${index % 2 ? "app" : "base"}/group${index % 7}/s${index}`, textOf(index)]],
  large: (index) => [[`app/setting${index}`, textOf(index).repeat(250)]],
} satisfies Record<string, (index: number) => [string, string][]>;

export type Shape = keyof typeof shapes;

/** Stores the settings, and the definition of the application `shop`, whose environment `prod` has them. */
export async function storeSettings(etcd: Etcd, shape: Shape, count: number): Promise<void> {
  const puts = Array.from({ length: count }, (_, index) => shapes[shape](index))
    .flat()
    .map(([key, value]) => op.put(key, value));
  for (let at = 0; at < puts.length; at += 100)
    await etcd
      .txn()
      .then(...puts.slice(at, at + 100))
      .commit();
  const environments = [{ name: "prod", prefixes: prefixesOf(shape) }];
  const definition = JSON.stringify({ version: 1, environments });
  await etcd.put("_quorate/applications/shop/definition", definition);
}

export const prefixesOf = (shape: Shape): string[] =>
  shape === "layers" ? ["base/", "app/"] : ["app/"];

/** Adds a key, changes it, and deletes it, in turn. */
export async function changeOne(etcd: Etcd, round: number): Promise<void> {
  if (round % 3 === 2) await etcd.delete("app/extra");
  else await etcd.put("app/extra", textOf(round));
}
