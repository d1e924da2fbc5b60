// Writes several buffers to consecutive positions of a file.
import type { DiskFile, Synced } from "../host/index.ts";

export function writePieces(file: DiskFile, pieces: readonly Uint8Array[], position: number): void {
  let at = position;
  for (const piece of pieces) {
    if (piece.length > 0) file.write(piece, at);
    at += piece.length;
  }
}

/** Like `writePieces`, off the calling thread. The bytes are not to change before `done`. */
export function writePiecesInBackground(
  file: DiskFile,
  pieces: readonly Uint8Array[],
  position: number,
  done: Synced,
): void {
  let [count, at] = [0, position];
  const next: Synced = (error) => {
    const piece = pieces[count++];
    if (error !== undefined || piece === undefined) return done(error);
    const from = at;
    at += piece.length;
    file.writeInBackground(piece, from, next);
  };
  next(undefined);
}
