// member add, remove, update, promote and list, and move-leader.
import { methods } from "../../../client/wire/index.ts";
import { quoteText, redactLogins, urlProblem, redactSplitLogins } from "../../../base/index.ts";
import { type Call, ExitError, onlyArgument } from "../../../io/command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { eachEndpoint } from "../cluster/each-member.ts";
import { readSettings } from "../../../terminal/connection/index.ts";
import { hexMember, readInteger } from "../input/integers.ts";
import { moveLeaderView } from "../print/cluster.ts";
import {
  memberAddView,
  memberListView,
  memberPromoteView,
  memberRemoveView,
  memberUpdateView,
} from "../print/member.ts";
import { isSerializable } from "./key-value-requests.ts";

const memberArgument = (call: Call): bigint =>
  hexMember(onlyArgument(call, "member ID is not provided"));

function peerUrls({ flags }: Call): string[] {
  const text = flags.string("peer-urls");
  if (text === "") throw new ExitError(128, "member peer urls not provided");
  const urls = redactSplitLogins(text.split(","));
  for (const url of urls) {
    const error = urlProblem(url.trim());
    if (error !== undefined) throw new ExitError(1, error);
  }
  return urls;
}

export async function add(call: Call): Promise<void> {
  const [name, ...more] = call.arguments;
  if (name === undefined) throw new ExitError(128, "member name not provided");
  if (more.length > 0) {
    const urls = call.arguments.filter((argument) => argument.toLowerCase().startsWith("http"));
    const meant = urls.map((url) => `, did you mean --peer-urls=${redactLogins(url)}`).join("");
    throw new ExitError(128, `too many arguments${meant}`);
  }
  const request = { peerURLs: peerUrls(call), isLearner: call.flags.bool("learner") };
  using client = await connect(call);
  const answer = await client.ask(methods.memberAdd, request);
  client.show(memberAddView, answer);
  if (client.style.format !== "simple") return;
  const cluster = answer.members.flatMap((member) =>
    member.peerURLs.map((url) => `${member.ID === answer.member?.ID ? name : member.name}=${url}`),
  );
  // Print the settings for starting the new member.
  call.out(
    `\nETCD_NAME=${quoteText(name)}\n` +
      `ETCD_INITIAL_CLUSTER=${quoteText(cluster.join(","))}\n` +
      `ETCD_INITIAL_ADVERTISE_PEER_URLS=${quoteText(call.flags.string("peer-urls"))}\n` +
      'ETCD_INITIAL_CLUSTER_STATE="existing"\n',
  );
}

export async function remove(call: Call): Promise<void> {
  const id = memberArgument(call);
  using client = await connect(call);
  client.show(memberRemoveView, { id, answer: await client.ask(methods.memberRemove, { ID: id }) });
}

export async function update(call: Call): Promise<void> {
  const id = memberArgument(call);
  const request = { ID: id, peerURLs: peerUrls(call) };
  using client = await connect(call);
  client.show(memberUpdateView, { id, answer: await client.ask(methods.memberUpdate, request) });
}

export async function promote(call: Call): Promise<void> {
  const id = memberArgument(call);
  using client = await connect(call);
  const answer = await client.ask(methods.memberPromote, { ID: id });
  client.show(memberPromoteView, { id, answer });
}

export async function list(call: Call): Promise<void> {
  const linearizable = !isSerializable(call.flags);
  using client = await connect(call);
  client.show(memberListView, await client.ask(methods.memberList, { linearizable }));
}

/** Only the leader can transfer leadership, so this looks for it among the endpoints. */
export async function moveLeader(call: Call): Promise<void> {
  const text = onlyArgument(call, "move-leader command needs 1 argument");
  const { value: to, error } = readInteger(text, { name: "ParseUint", base: 16 });
  if (error !== undefined) throw new ExitError(128, error);
  const endpoints = await eachEndpoint(call, await readSettings(call));
  for (const { connect } of endpoints) {
    using client = await connect();
    const { header, leader: from } = await client.ask(methods.status, {});
    if (header?.memberId !== from) continue;
    const answer = await client.ask(methods.moveLeader, { targetID: to });
    return client.show(moveLeaderView, { from, to, answer });
  }
  const names = endpoints.map(({ shown }) => shown).join(" ");
  throw new ExitError(128, `no leader endpoint given at [${names}]`);
}
