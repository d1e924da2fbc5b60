// core/mvcc/memory: a backend in memory, for tests and temporary servers. Each record has about 14
// bytes of overhead.
export { MemoryBackend } from "./memory-backend.ts";
