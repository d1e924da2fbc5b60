// A store in memory. It lists in the order of the map, in pages of 1,000.
import type { ObjectStore } from "./object-store.ts";

export const memoryStore = (objects = new Map<string, Uint8Array>()): ObjectStore => ({
  location: "memory",
  put: async (name, pieces) => void objects.set(name, Buffer.concat(pieces)),
  get: async (name) => objects.get(name),
  async *list(prefix) {
    const names = [...objects.keys()].filter((name) => name.startsWith(prefix));
    for (let at = 0; at < names.length; at += 1000)
      yield names.slice(at, at + 1000).map((name) => ({ name, bytes: 1 }));
  },
  folders: async () => [...new Set([...objects.keys()].map((name) => name.split("/")[0]!))],
  remove: async (name) => void objects.delete(name),
});
