// Prints the responses about members.
import { id64Hex, quoteText } from "../../../base/index.ts";
import type {
  Member,
  MemberAddResponse,
  MemberListResponse,
  MemberPromoteResponse,
  MemberRemoveResponse,
  MemberUpdateResponse,
} from "../../../core/proto/index.ts";
import type { GoJson } from "../../../terminal/go-output/index.ts";
import type { Style } from "../../../terminal/go-output/index.ts";
import {
  headerFields,
  hexHeaderJson,
  identity,
  messageBytes,
  messageJson,
  messageView,
  type Table,
  type View,
} from "./view.ts";

/** A response, with the id of the member that the request changed. */
interface MemberAnswer<Answer> {
  readonly id: bigint;
  readonly answer: Answer;
}
type Changed = MemberRemoveResponse | MemberUpdateResponse | MemberPromoteResponse;
type ChangedName = `etcdserverpb.Member${"Remove" | "Update" | "Promote"}Response`;

const padded = (id: bigint): string => id64Hex(id).padStart(16);
const clusterOf = ({ header }: Pick<MemberListResponse, "header">): string =>
  padded(header?.clusterId ?? 0n);

/** With `--hex`, Go prints ids as strings, and prints a member list even if it is empty. */
const hexMember = (member: Member): GoJson => ({
  ...messageJson("etcdserverpb.Member", member),
  ID: id64Hex(member.ID),
});

const membersJson =
  (fullName: ChangedName | "etcdserverpb.MemberListResponse") =>
  (answer: Changed | MemberListResponse, { isHex }: Style): GoJson =>
    isHex
      ? { header: hexHeaderJson(answer), members: answer.members.map(hexMember) }
      : messageJson(fullName, answer);

export const memberAddView: View<MemberAddResponse> = messageView(
  "etcdserverpb.MemberAddResponse",
  {
    simple: (page, answer) => {
      const { member } = answer;
      const role = member?.isLearner === true ? " as learner " : " ";
      page.line(`Member ${padded(member?.ID ?? 0n)} added${role}to cluster ${clusterOf(answer)}`);
    },
    json: (answer, { isHex }) =>
      isHex
        ? {
            header: hexHeaderJson(answer),
            member: answer.member === undefined ? null : hexMember(answer.member),
            members: answer.members.map(hexMember),
          }
        : messageJson("etcdserverpb.MemberAddResponse", answer),
  },
);

const changedView = (fullName: ChangedName, said: string): View<MemberAnswer<Changed>> => ({
  simple: (page, { id, answer }) =>
    page.line(`Member ${padded(id)} ${said} cluster ${clusterOf(answer)}`),
  json: ({ answer }, style) => membersJson(fullName)(answer, style),
  protobuf: ({ answer }) => messageBytes(fullName, answer),
});

export const memberRemoveView = changedView("etcdserverpb.MemberRemoveResponse", "removed from");
export const memberUpdateView = changedView("etcdserverpb.MemberUpdateResponse", "updated in");
export const memberPromoteView = changedView("etcdserverpb.MemberPromoteResponse", "promoted in");

const memberTable = ({ members }: MemberListResponse): Table => ({
  columns: ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"],
  rows: members.map((member) => [
    id64Hex(member.ID),
    member.name === "" ? "unstarted" : "started",
    member.name,
    member.peerURLs.join(","),
    member.clientURLs.join(","),
    String(member.isLearner),
  ]),
});

export const memberListView: View<MemberListResponse> = messageView(
  "etcdserverpb.MemberListResponse",
  {
    simple: (page, answer) => {
      for (const row of memberTable(answer).rows) page.line(row.join(", "));
    },
    fields: (page, answer, style) => {
      headerFields(page, answer, style);
      for (const member of answer.members) {
        page.line(`"ID" : ${identity(member.ID, style)}`);
        page.line(`"Name" : ${quoteText(member.name)}`);
        for (const url of member.peerURLs) page.line(`"PeerURL" : ${quoteText(url)}`);
        for (const url of member.clientURLs) page.line(`"ClientURL" : ${quoteText(url)}`);
        page.line(`"IsLearner" : ${member.isLearner}`);
        page.line();
      }
    },
    table: memberTable,
    json: membersJson("etcdserverpb.MemberListResponse"),
  },
);
