// The body of a small request.
import { BytePieces } from "../../base/index.ts";
import type { IncomingMessage } from "../../io/http/index.ts";

/** Calls back once, with the bytes or an error. */
export function readBody(
  request: IncomingMessage,
  bytesMax: number,
  done: (body: Uint8Array | "too large" | "broken") => void,
): void {
  const pieces = new BytePieces();
  let isOver = false;
  const finish = (body: Uint8Array | "too large" | "broken"): void => {
    if (isOver) return;
    isOver = true;
    done(body);
  };
  request.on("data", (piece: Uint8Array) => {
    if (pieces.length + piece.length > bytesMax) finish("too large");
    else if (!isOver) pieces.push(piece);
  });
  request.on("end", () => finish(pieces.take()));
  request.on("error", () => finish("broken"));
  request.on("close", () => finish("broken"));
}
