import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "../../base/index.ts";
import { KeptRequests, type Piece } from "./kept-requests.ts";

test("a kept request stays intact until it is released, and its memory is then reused", () => {
  const random = seededRandom(7);
  const kept = new KeptRequests();
  const open: { piece: Piece; end: number; request: Uint8Array }[] = [];
  const pieces = new Set<Piece>();
  for (let round = 0; round < 5000; round++) {
    const request = new Uint8Array(random.below(20_000)).fill(round);
    const piece = kept.keep(request)!;
    pieces.add(piece);
    open.push({ piece, end: piece.used, request });
    while (open.length > random.below(12)) {
      const one = open.splice(random.below(open.length), 1)[0]!;
      const copy = one.piece.bytes.subarray(one.end - one.request.length, one.end);
      assert.equal(Buffer.compare(copy, one.request), 0);
      kept.release(one.piece);
    }
  }
  assert.ok(pieces.size <= 13, `${pieces.size} pieces`);
  assert.equal(kept.keep(new Uint8Array(70_000)), undefined);
});
