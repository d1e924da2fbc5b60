import { test } from "node:test";
import { fuzzConnection, mutatedTalk } from "./connection.fuzz.ts";
import { fuzzHpackDecoder, mutatedBlocks } from "./hpack/decoder.fuzz.ts";

test("three hundred mutated connections and a thousand mutated blocks violate no invariant", () => {
  for (let seed = 1; seed <= 300; seed++) fuzzConnection(mutatedTalk(seed), 1 + (seed % 97));
  for (let seed = 1; seed <= 1000; seed++) fuzzHpackDecoder(mutatedBlocks(seed));
});
