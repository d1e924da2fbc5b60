// base: small helpers for bytes, numbers and text. They use no clock, randomness or I/O.
export { assert, InvariantError, isBug, unreachable } from "./assert.ts";
export { BoundedQueue } from "./bounded-queue.ts";
export { releaseBuffer, takeBuffer } from "./buffer-pool.ts";
export { BytePieces } from "./byte-pieces.ts";
export {
  bytesFromHex,
  bytesFromLatin1,
  compareBytes,
  concatBytes,
  copyFew,
  emptyBytes,
  equalBytes,
  hasPrefix,
  hexOf,
  latin1FromBytes,
  ownBytes,
} from "./bytes.ts";
export { crc32c, crc32cCombine } from "./crc32c.ts";
export { durationProblem, formatDuration, parseDuration } from "./duration.ts";
export {
  compareId64,
  id64,
  type Id64,
  id64FromHex,
  id64Hex,
  id64High,
  id64Low,
  id64Signed,
  zeroId,
} from "./id64.ts";
export { parseInteger } from "./go-integer.ts";
export {
  escapeHtml,
  goList,
  goString,
  multibyteSequence,
  quoteBytes,
  quoteCharacter,
  quoteText,
} from "./go-quote.ts";
export { groupBy } from "./group-by.ts";
export { exponentialBounds, Histogram } from "./histogram.ts";
export type { Immutable } from "./immutable.ts";
export { isLoopbackHost, parseLoopbackAddress } from "./loopback.ts";
export { MinHeap } from "./min-heap.ts";
export { type RandomSource, seededRandom } from "./random.ts";
export { decodeUtf8, encodeUtf8, sizeUtf8, writeUtf8 } from "./utf8.ts";
export { counted } from "./counted.ts";
export { shellLine } from "./shell-line.ts";
export { humanSize } from "./human-size.ts";
export { type WasmExports, wasmModule, wasmPageBytes } from "./wasm-module.ts";
export { escapeForTerminal, terminalSafeJson } from "./escape-for-terminal.ts";
export { editDistance } from "./edit-distance.ts";
export { flagOfVariable, variableOfFlag } from "./flag-variable.ts";
export {
  type Endpoint,
  httpUrlOf,
  invalidEndpointText,
  parseEndpoint,
  isPlainText,
  isPrivateEndpoint,
  parseEndpoints,
  parseHostPort,
  splitUrl,
  tryParseEndpoint,
} from "./endpoint.ts";
export { redacted, redactLogins, redactSplitLogins, redactUrlLogins } from "./redact-logins.ts";
export { enumName } from "./enum-name.ts";
export { errnoTexts, errorText } from "./error-text.ts";
export {
  joinHostPort,
  peerUrls,
  printedUrl,
  socketPathOf,
  splitHostPort,
  urlProblem,
} from "./go-url.ts";
export {
  encodeVarint,
  readCount,
  readId,
  sizeCount,
  sizeId,
  varintEnd,
  writeCount,
  writeId,
  writeUint32,
} from "./varint.ts";
export { isOpenEnd, keyAfter, openEnd, prefixEnd } from "./key-range.ts";
export { providerClaimsOf } from "./token-claims.ts";
export { parseVersion, type Version } from "./version.ts";
export { OperationError } from "./operation-error.ts";
export { ProtobufFields } from "./protobuf-fields.ts";
export { MessageReader, type MessageSink, prefixBytes } from "./message-reader.ts";
export { readUint32BE, readUint64BE, writeUint32BE, writeUint64BE } from "./big-endian.ts";
export { Budget, type Job, runToEnd, stepWhen, type Suspension } from "./job.ts";
export { firstIndex } from "./binary-search.ts";
export type { Observed } from "./observed.ts";
export { dataShareGoal, halfwayRevision } from "./history-halving.ts";
