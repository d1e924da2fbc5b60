// io/socket: a shorter way to write to a socket than Node's streams.
// It promises that bytes keep their order with those written through the stream. It knows no protocol.
export { writeAtOnce } from "./write-at-once.ts";
