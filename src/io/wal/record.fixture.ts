import { diskHost } from "../../../sim/disk/disk-host.ts";
import { concatBytes } from "../../base/index.ts";
import { decodeMetadata, encodeMetadata, encodeWalSnapshot } from "../../core/proto/index.ts";
import { readEntry, readHardState, readSnapshot } from "./payload.ts";
import { RecordType } from "./record.ts";
import { RecordDecoder } from "./record-decoder.ts";
import { RecordEncoder } from "./record-encoder.ts";

/** A decoder over one file with these bytes. */
export function decoderOf(bytes: Uint8Array): RecordDecoder {
  const { disk } = diskHost();
  const file = disk.open("/wal", { create: true });
  file.write(bytes, 0);
  return new RecordDecoder([file]);
}

/** Reads all records and writes them again. */
export function rewritten(bytes: Uint8Array): Uint8Array {
  const decoder = decoderOf(bytes);
  const encoder = new RecordEncoder(0);
  while (decoder.next()) {
    if (decoder.type === RecordType.crc) {
      decoder.acceptCrc();
      encoder.appendCrc();
    } else if (decoder.type === RecordType.entry) encoder.appendEntry(readEntry(decoder));
    else if (decoder.type === RecordType.hardState) encoder.appendHardState(readHardState(decoder));
    else if (decoder.type === RecordType.snapshot) {
      encoder.appendPayload(decoder.type, encodeWalSnapshot(readSnapshot(decoder)));
    } else {
      const metadata = encodeMetadata(decodeMetadata(decoder.payload()));
      encoder.appendPayload(RecordType.metadata, metadata);
    }
  }
  return concatBytes(encoder.pieces());
}
