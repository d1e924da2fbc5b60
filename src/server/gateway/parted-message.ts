// A message that is too large to convert at once. Clients parse each HTTP chunk or WebSocket frame
// on its own, so a message must be a single one, whose length comes first. The message is therefore
// converted twice: once to measure its JSON, and once to write it.
import { assert } from "../../base/index.ts";
import { JsonBytes } from "../../io/json-bytes/index.ts";
import { JsonWriter } from "./json-writer.ts";
import type { Route } from "./routes.ts";

/** Only counts base64, which is most of the work. */
class CountedBytes extends JsonBytes {
  base64Bytes = 0;

  override base64(_bytes: Uint8Array, start: number, end: number): void {
    this.base64Bytes += 4 * Math.ceil((end - start) / 3);
  }
}

export class PartedMessage {
  /** The length of the JSON, once all parts are measured. */
  jsonBytes = 0;
  readonly #route: Route;
  readonly #total: number;
  readonly #counted = new CountedBytes(0);
  readonly #counter: JsonWriter;
  readonly #writer: JsonWriter;
  #measuredBytes = 0;
  #convertedBytes = 0;
  #writtenBytes = 0;

  /** `total` is the length of the protobuf message. */
  constructor(route: Route, total: number) {
    this.#route = route;
    this.#total = total;
    this.#counter = this.#begin(this.#counted);
    this.#writer = this.#begin(new JsonBytes(0));
  }

  get hasBegun(): boolean {
    return this.#writtenBytes > 0;
  }

  get isComplete(): boolean {
    return this.#convertedBytes === this.#total;
  }

  measure(part: Uint8Array): void {
    const counted = this.#counted;
    this.#push(this.#counter, part, (this.#measuredBytes += part.length));
    this.jsonBytes += counted.at + counted.base64Bytes;
    counted.at = counted.base64Bytes = 0;
    // Free the measuring buffer now, because the client may take a long time to read the message.
    if (this.#measuredBytes === this.#total) counted.buffer = Buffer.alloc(0);
  }

  /** Returns the JSON of the next part, which the caller owns. */
  convert(part: Uint8Array): Uint8Array {
    assert(
      this.#measuredBytes === this.#total,
      "a message is measured before it is sent",
      this.#measuredBytes,
      this.#total,
    );
    this.#push(this.#writer, part, (this.#convertedBytes += part.length));
    const json = this.#writer.json.take();
    this.#writtenBytes += json.length;
    if (this.isComplete)
      assert(
        this.#writtenBytes === this.jsonBytes,
        "JSON has its measured length",
        this.#writtenBytes,
        this.jsonBytes,
      );
    return json;
  }

  #begin(json: JsonBytes): JsonWriter {
    const { response, responseStream } = this.#route;
    if (responseStream) json.text(`{"result":`);
    const writer = new JsonWriter(json);
    writer.begin(response, this.#total, responseStream);
    return writer;
  }

  #push(writer: JsonWriter, part: Uint8Array, end: number): void {
    writer.push(part);
    if (end === this.#total && this.#route.responseStream) writer.json.text("}");
  }
}
