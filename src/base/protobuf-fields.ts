import { concatBytes } from "./bytes.ts";
import { encodeUtf8 } from "./utf8.ts";
import { encodeVarint } from "./varint.ts";

// Writes protobuf fields one after another, for the few messages of OTLP and pprof. It writes zeros too,
// because repeated fields need them.
const bytesType = 2;

const fixed64Type = 1;

export class ProtobufFields {
  readonly #parts: Uint8Array[] = [];

  /** A number of any size; negative ones take ten bytes. */
  varint(field: number, value: number | bigint): this {
    this.#parts.push(encodeVarint(field << 3), encodeVarint(value));
    return this;
  }

  fixed64(field: number, value: bigint): this {
    return this.#eight(field, (view) => view.setBigUint64(0, value, true));
  }

  double(field: number, value: number): this {
    return this.#eight(field, (view) => view.setFloat64(0, value, true));
  }

  bytes(field: number, value: Uint8Array): this {
    this.#parts.push(encodeVarint((field << 3) | bytesType), encodeVarint(value.length), value);
    return this;
  }

  text(field: number, value: string): this {
    return this.bytes(field, encodeUtf8(value));
  }

  message(field: number, value: ProtobufFields): this {
    return this.bytes(field, value.encode());
  }

  encode(): Uint8Array {
    return concatBytes(this.#parts);
  }

  #eight(field: number, write: (view: DataView) => void): this {
    const value = new Uint8Array(8);
    write(new DataView(value.buffer));
    this.#parts.push(encodeVarint((field << 3) | fixed64Type), value);
    return this;
  }
}
