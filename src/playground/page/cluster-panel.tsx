// The picture of the cluster, and the faults for the selected member.
import { type Fault, faults, nameOf } from "../engine/actions.ts";
import { countUntil, leaderOf, type MemberView } from "../engine/recording.ts";
import { Card, classes, Legend, type Props, termClass } from "./parts.tsx";
import { Flights } from "./flights.tsx";
import {
  curveOf,
  memberRadius,
  pathOf,
  pointOn,
  positionOf,
  translate,
  viewBoxOf,
} from "./geometry.ts";

const faultWords: Record<Fault, { begin: string; end: string; badge: string; hint: string }> = {
  stopped: {
    begin: "Stop",
    end: "Restart",
    badge: "",
    hint: "Simulates a power failure. Data that was synced to disk survives.",
  },
  partitioned: {
    begin: "Cut off",
    end: "Reconnect",
    badge: "cut off",
    hint: "Simulates a network partition. Members that are cut off can still reach each other.",
  },
  slow: {
    begin: "Slow down",
    end: "Speed up",
    badge: "slow",
    hint: "Messages to and from this member take ten times as long.",
  },
  streamless: {
    begin: "Break Streams",
    end: "Allow Streams",
    badge: "no Streams",
    hint: "Without Streams, messages take the Pipeline.",
  },
};

const noteShownMs = 200;
const legend = {
  "line-stream": "Stream",
  "line-pipeline": "Pipeline",
  "dot is-heartbeat": "heartbeat",
  "dot is-data": "log",
  "dot is-vote": "election",
  "dot ring": "election timer",
};

export function ClusterPanel({ player }: Props) {
  const members = player.members.value;
  const count = members.length;
  const leader = leaderOf(members);
  const led = leader < 0 ? "no leader" : `${nameOf(leader)} is the leader`;
  const client = curveOf({ from: "client", to: player.selected.value, channel: "client" }, count);
  return (
    <Card
      player={player}
      name="cluster"
      title="Cluster"
      aside={`${led} · quorum ${(count + 1) / 2} of ${count}`}
    >
      <Faults player={player} />
      <svg class="stage" viewBox={viewBoxOf(count)} role="group" aria-label="Members">
        <PartitionShade members={members} />
        {members.map((_view, a) =>
          members.slice(0, a).map((_other, b) => <Link members={members} a={a} b={b} />),
        )}
        <g class="client-node">
          <path d={pathOf(client)} />
          <rect x="-29" y="-15" width="58" height="30" rx="8" />
          <text>client</text>
        </g>
        {members.map((view, index) => (
          <Member player={player} view={view} index={index} />
        ))}
        <Flights player={player} />
      </svg>
      <LatestNote player={player} />
      <Legend items={legend} />
    </Card>
  );
}

function LatestNote({ player }: Props) {
  const { recording, atMs } = player.moment.value;
  const note = recording.notes[countUntil(recording.notes, atMs) - 1];
  const isRecent = note !== undefined && atMs - note.atMs < noteShownMs;
  return <p class="latest">{isRecent && <span class={`note-${note.kind}`}>{note.text}</span>}</p>;
}

/** Shades the members that are cut off together. */
function PartitionShade({ members }: { members: readonly MemberView[] }) {
  const points = [...members.keys()]
    .filter((member) => members[member]!.faults.includes("partitioned"))
    .map((member) => positionOf(member, members.length))
    .map(({ x, y }) => `${x} ${y}`);
  return points.length > 0 ? <path class="far-side" d={`M${points.join("L")}Z`} /> : null;
}

function Link({ members, a, b }: { members: readonly MemberView[]; a: number; b: number }) {
  const count = members.length;
  const having = (fault: Fault): number =>
    [a, b].filter((end) => members[end]!.faults.includes(fault)).length;
  const ways = [
    { from: a, to: b },
    { from: b, to: a },
  ];
  const streams = ways.filter(({ from, to }) => members[from]!.streams & (1 << to));
  const isCut = having("partitioned") === 1;
  const middle = pointOn(curveOf({ from: a, to: b, channel: "client" }, count), 0.5);
  return (
    <g
      class={classes(
        "link",
        having("slow") > 0 && "slow",
        isCut && "cut",
        having("stopped") > 0 && "dead",
      )}
    >
      {streams.map((way) => (
        <path class="stream" d={pathOf(curveOf({ ...way, channel: "message" }, count))} />
      ))}
      {(count === 3 || streams.length < 2) && (
        <path
          class={classes("pipeline", streams.length < 2 && "used")}
          d={pathOf(curveOf({ from: a, to: b, channel: "pipeline" }, count))}
        />
      )}
      {isCut && (
        <g class="cross" transform={translate(middle)}>
          <circle r="12" />
          <path d="M-5-5 5 5M-5 5 5-5" />
        </g>
      )}
    </g>
  );
}

function Member({ player, view, index }: Props & { view: MemberView; index: number }) {
  const select = (): void => void (player.selected.value = index);
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    select();
  };
  const badges = view.faults.map((fault) => faultWords[fault].badge).filter(Boolean);
  return (
    <g
      class={classes("member", view.role, termClass(view.term))}
      transform={translate(positionOf(index, player.members.value.length))}
      role="button"
      tabindex={0}
      aria-pressed={player.selected.value === index}
      onClick={select}
      onKeyDown={onKeyDown}
    >
      <circle class="halo" r={memberRadius + 13} />
      <circle class="body" r={memberRadius} />
      <circle class="track" r={memberRadius + 5} />
      <circle
        class="timer"
        r={memberRadius + 5}
        pathLength={1}
        stroke-dasharray={`${view.timeoutShare} 1`}
      />
      <text class="name" y="-17">
        {nameOf(index)}
      </text>
      <text class="role" y="3">
        {view.role}
      </text>
      <text y="19">term {view.term}</text>
      {badges.map((badge, at) => (
        <g class="badge" transform={translate({ x: 0, y: memberRadius + at * 16 })}>
          <rect x="-38" y="-8" width="76" height="16" rx="8" />
          <text>{badge}</text>
        </g>
      ))}
    </g>
  );
}

function Faults({ player }: Props) {
  const member = player.selected.value;
  const view = player.members.value[member]!;
  return (
    <div class="buttons faults" role="group" aria-label={`Actions on ${nameOf(member)}`}>
      <b>{nameOf(member)}</b>
      {faults.map((fault) => {
        const isOn = view.faults.includes(fault);
        const { begin, end, hint } = faultWords[fault];
        const toggle = (): void => player.act({ kind: "fault", member, fault, isOn: !isOn });
        return (
          <button class={classes(isOn && "on")} title={hint} onClick={toggle}>
            {isOn ? end : begin}
          </button>
        );
      })}
      <button
        disabled={view.role !== "follower"}
        onClick={() => player.act({ kind: "lead", member })}
      >
        Make leader
      </button>
    </div>
  );
}
