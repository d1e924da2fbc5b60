// A record's frame is eight bytes of length, a walpb.Record, and zeros up to the next multiple of
// eight. The padding keeps a length word from straddling two sectors
// (server/storage/wal/encoder.go).
import type { HardState } from "../../core/proto/index.ts";

export const RecordType = { metadata: 1, entry: 2, hardState: 3, crc: 4, snapshot: 5 } as const;
export type RecordType = (typeof RecordType)[keyof typeof RecordType];

export const frameHeaderBytes = 8;
/** A sector is written whole or not at all. */
export const sectorBytes = 512;
/** A segment is cut when it has grown to this size (etcd's SegmentSizeBytes). */
export const segmentBytesDefault = 64_000_000;
/** The size limit for records that we write. Longer records of other programs are still read. */
export const recordBytesMax = 0x7fff_fff0;

export const paddingOf = (recordBytes: number): number => -recordBytes & 7;

export const emptyHardState: Readonly<HardState> = { term: 0, vote: 0n, commit: 0 };

/** raft.IsEmptyHardState: such a state is never written. */
export const isEmptyHardState = (state: Readonly<HardState>): boolean =>
  state.term === 0 && state.vote === 0n && state.commit === 0;
