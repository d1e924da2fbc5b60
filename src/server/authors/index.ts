// server/authors: which user made each revision. A member records the name in each log entry that it
// applies. The record is not replicated, and may lack any revision, but it never has a wrong name. It is
// bounded, and a failure to save it never affects the member (docs/internals/authors.md).
export { AuthorRecord, type AuthorsLocation } from "./author-record.ts";
export { endOfLease } from "./author-table.ts";
