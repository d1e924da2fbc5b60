// server/extensions/authors: which user made each revision. A member records the name in each log entry that it
// applies. After a snapshot, it copies the earlier names from the sender. The record may lack any
// revision, but it never has a wrong name. It is bounded, and a failure to save or copy it never affects
// the member (docs/internals/authors.md).
export { AuthorRecord, type AuthorsLocation } from "./author-record.ts";
export { endOfLease } from "./author-table.ts";
export { authorsPeerPath, authorsRequestBytes, fetchingAuthors } from "./transfer.ts";
