// io/socket: shorter ways to read and write a socket than Node's streams.
// It promises that bytes keep their order with those written through the stream. It knows no protocol.
export { writeAtOnce } from "./write-at-once.ts";
export { adoptSocket, beginReading, copiesOnWrite } from "./socket-reader.ts";
