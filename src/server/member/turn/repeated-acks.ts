// A leader announces a commit with an empty append, and raft answers it with the acknowledgement it has sent
// already. With one client that is a quarter of all messages, and each one wakes the leader for nothing.
import { type Message, MessageType } from "../../../core/raft/index.ts";

/**
 * Drops those answers. Raft allows any message to be lost. If the first acknowledgement was lost too, the
 * leader asks again after its next heartbeat. That append brings no new commit, so it is answered.
 */
export class RepeatedAcks {
  #last: Message | undefined;

  /** `isCommitOnly`: the responses belong to a save that moved nothing but the commit index. */
  worthSending(responses: readonly Message[], isCommitOnly: boolean): Message[] {
    return responses.filter((response) => {
      if (response.type !== MessageType.MsgAppResp || response.reject) return true;
      const last = this.#last;
      this.#last = response;
      return !isCommitOnly || last?.term !== response.term || last.index !== response.index;
    });
  }
}
