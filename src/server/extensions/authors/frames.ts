// The format of member/db.authors. It is a sequence of frames, and all numbers are little-endian.
//
//   frame       checksum (4 bytes), length of the body (4), kind (1), body
//   a run       a `Lineage`. The revisions before it that its previous claim does not cover are void.
//   revisions   number of names (2), each name's length (2) and UTF-8, then each revision (8) and the
//               position of its name (2)
//
// Each CRC-32C continues that of the previous frame. The valid part of a file is therefore always a prefix
// of what was written, whatever a crash has left behind it.
import { crc32c, decodeUtf8, encodeUtf8 } from "../../../base/index.ts";
import { type AuthorBlock, AuthorTable } from "./author-table.ts";
import { decodeLineage, encodeLineage, type Lineage, lineageBytes } from "./lineage.ts";

const headBytes = 9;
const revisionBytes = 10;
const kinds = { run: 1, revisions: 2 } as const;

/** The end of a file's valid frames. */
export interface FramesEnd {
  readonly position: number;
  readonly sum: number;
}

/** The first checksum begins with a number that identifies this format. */
export const noFrames: FramesEnd = { position: 0, sum: 0x51415531 };

const viewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

function newFrame(kind: number, bodyBytes: number): Uint8Array {
  const frame = new Uint8Array(headBytes + bodyBytes);
  viewOf(frame).setUint32(4, bodyBytes, true);
  frame[8] = kind;
  return frame;
}

export function runFrame(lineage: Lineage): Uint8Array {
  const frame = newFrame(kinds.run, lineageBytes);
  frame.set(encodeLineage(lineage), headBytes);
  return frame;
}

/** Encodes the block's revisions between these positions, with only the names that they use. */
export function revisionsFrame(block: AuthorBlock, from: number, end = block.length): Uint8Array {
  const names: Uint8Array[] = [];
  const indexInFrame = new Int32Array(block.names.length).fill(-1);
  let namesBytes = 2;
  for (let position = from; position < end; position++) {
    const index = block.nameIndexes[position]!;
    if (indexInFrame[index] !== -1) continue;
    const name = encodeUtf8(block.names[index]!);
    indexInFrame[index] = names.push(name) - 1;
    namesBytes += 2 + name.length;
  }
  const frame = newFrame(kinds.revisions, namesBytes + (end - from) * revisionBytes);
  const view = viewOf(frame);
  view.setUint16(headBytes, names.length, true);
  let at = headBytes + 2;
  for (const name of names) {
    view.setUint16(at, name.length, true);
    frame.set(name, at + 2);
    at += 2 + name.length;
  }
  for (let position = from; position < end; position++, at += revisionBytes) {
    view.setFloat64(at, block.revisions[position]!, true);
    view.setUint16(at + 8, indexInFrame[block.nameIndexes[position]!]!, true);
  }
  return frame;
}

/** Sets the checksum of a frame that is appended at `end`, and returns the new end. */
export function sealFrame(frame: Uint8Array, end: FramesEnd): FramesEnd {
  const sum = crc32c(end.sum, frame, 4) >>> 0;
  viewOf(frame).setUint32(0, sum, true);
  return { position: end.position + frame.length, sum };
}

export interface DecodedFrames {
  readonly table: AuthorTable;
  /** The lineage of the last run; undefined if the file has no valid frame. */
  readonly lineage: Lineage | undefined;
  readonly end: FramesEnd;
}

/** Reads up to the first frame that is incomplete or damaged. */
export function decodeFrames(bytes: Uint8Array, blockLength: number): DecodedFrames {
  const view = viewOf(bytes);
  const table = new AuthorTable(blockLength);
  let lineage: Lineage | undefined;
  let end = noFrames;
  while (end.position + headBytes <= bytes.length) {
    const start = end.position;
    const position = start + headBytes + view.getUint32(start + 4, true);
    if (position > bytes.length) break;
    const sum = crc32c(end.sum, bytes, start + 4, position) >>> 0;
    if (sum !== view.getUint32(start, true)) break;
    const body = bytes.subarray(start + headBytes, position);
    if (bytes[start + 8] === kinds.run) {
      lineage = decodeLineage(body);
      table.dropAfter(lineage.previous.revision);
    } else addRevisions(table, body);
    end = { position, sum };
  }
  return { table, lineage, end };
}

function addRevisions(table: AuthorTable, body: Uint8Array): void {
  const view = viewOf(body);
  const names: string[] = [];
  let at = 2;
  while (names.length < view.getUint16(0, true)) {
    const end = at + 2 + view.getUint16(at, true);
    names.push(decodeUtf8(body, at + 2, end)!);
    at = end;
  }
  for (; at < body.length; at += revisionBytes) {
    table.add(view.getFloat64(at, true), names[view.getUint16(at + 8, true)]!);
  }
}
