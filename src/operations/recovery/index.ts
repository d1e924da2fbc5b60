// operations/recovery: brings a member back after a lost disk, a lost quorum or the loss of all data, on its
// own machine and by its own settings. It moves data aside and never deletes it. A recorded plan lets an
// interrupted recovery go on, without a second force or restore.
export { lostDisk } from "./lost-disk.ts";
export { lostQuorum } from "./lost-quorum.ts";
export { type LocalMember, readLocalMember } from "./local-member.ts";
export { type Case, type Dialog, recover } from "./recover.ts";
export { rehearse } from "./rehearse.ts";
export { restore, type RestoreWish, type WithStore } from "./restore.ts";
