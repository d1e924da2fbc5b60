// The picture of the cluster, and the faults for the selected member.
import { type Fault, faults, nameOf } from "../engine/actions.ts";
import {
  countUntil,
  type Flight,
  leaderOf,
  type MemberView,
  type Party,
} from "../engine/recording.ts";
import { slowLinkMs } from "../engine/settings.ts";
import { Card, classes, Legend, type Props, termClass } from "./parts.tsx";

const faultWords: Record<Fault, { begin: string; end: string; badge: string; hint: string }> = {
  stopped: { begin: "Stop", end: "Restart", badge: "", hint: "A power cut. Synced data survives." },
  partitioned: {
    begin: "Cut off",
    end: "Reconnect",
    badge: "cut off",
    hint: "A partition. Members that are cut off still reach each other.",
  },
  slow: {
    begin: "Slow down",
    end: "Speed up",
    badge: "slow",
    hint: "Links take ten times as long.",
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
  const led = leader < 0 ? "no leader" : `${nameOf(leader)} leads`;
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

// The messages that are under way at the moment shown.
/** A message that must open a connection first takes three link delays. Later ones count as held up. */
const delaysMax = 4;

function Flights({ player }: Props) {
  const { recording, atMs } = player.moment.value;
  const visible = recording
    .sentBetween(atMs - delaysMax * slowLinkMs, atMs)
    .map((flight) => ({ flight, share: (atMs - flight.atMs) / travelMs(flight) }))
    .filter(({ share }) => share < 1)
    .toSorted((a, b) => a.flight.label.length - b.flight.label.length);
  return (
    <g aria-hidden="true">
      {visible.map((message) => (
        <Message {...message} count={recording.members.length} />
      ))}
    </g>
  );
}

function travelMs({ atMs, arrivedMs = Infinity, delayMs }: Flight): number {
  return arrivedMs - atMs < delaysMax * delayMs ? arrivedMs - atMs : delayMs;
}

function kindOf({ type, label, channel }: Flight): string {
  if (channel === "client" || channel === "snapshot") return channel;
  if (/Vote|Transfer|Timeout/.test(type)) return "vote";
  return label === "" ? "heartbeat" : "data";
}

/** A blocked message stops on its link and fades. */
function Message({ flight, share, count }: { flight: Flight; share: number; count: number }) {
  const { label, type, channel, atMs, blockedMs = Infinity } = flight;
  const stuckShare = Math.max(0.4, (blockedMs - atMs) / travelMs(flight));
  const isStuck = share > stuckShare;
  const width = label.length * 7 + 16;
  return (
    <g
      class={classes(
        "message",
        `is-${isStuck ? "stuck" : kindOf(flight)}`,
        /resp/i.test(type) && "reply",
      )}
      data-channel={channel}
      transform={translate(pointOn(curveOf(flight, count), Math.min(share, stuckShare)))}
      opacity={isStuck ? Math.min(1, 3 * (1 - share)) : 1}
    >
      <title>{`${type} (${channel})`}</title>
      {label === "" ? (
        <circle r="5.5" />
      ) : (
        <rect x={-width / 2} y="-11" width={width} height="22" rx="11" />
      )}
      <text>{label}</text>
    </g>
  );
}

// Where members and their links lie in the picture. The client is at the origin.
interface Point {
  readonly x: number;
  readonly y: number;
}

/** A quadratic Bézier curve. */
type Curve = readonly [Point, Point, Point];

const memberRadius = 39;
const clientRadius = 22;
const laneOffset = 5;

const viewBoxOf = (count: number): string =>
  count === 3 ? "-240 -250 480 420" : "-240 -232 480 448";

function positionOf(party: Party, count: number): Point {
  if (party === "client") return { x: 0, y: 0 };
  const [angle, radius] = [(2 * Math.PI * party) / count, count === 3 ? 195 : 178];
  return { x: radius * Math.sin(angle), y: -radius * Math.cos(angle) };
}

/** Each direction of a Stream has its own straight lane. HTTP requests take an arc outside them. */
function curveOf(way: Pick<Flight, "from" | "to" | "channel">, count: number): Curve {
  const [a, b] = [positionOf(way.from, count), positionOf(way.to, count)];
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const [dx, dy] = [(b.x - a.x) / length, (b.y - a.y) / length];
  const point = (along: number, aside: number): Point => ({
    x: a.x + dx * along - dy * aside,
    y: a.y + dy * along + dx * aside,
  });
  const gap = (party: Party): number => (party === "client" ? clientRadius : memberRadius + 6);
  const outward = Math.sign(a.y * dx - a.x * dy);
  const lane = way.channel === "client" ? 0 : laneOffset;
  const isArc = way.channel === "pipeline" || way.channel === "snapshot";
  const [ends, middle] = isArc ? [outward * 16, outward * 70] : [lane, lane];
  return [point(gap(way.from), ends), point(length / 2, middle), point(length - gap(way.to), ends)];
}

function pointOn([a, b, c]: Curve, share: number): Point {
  const mix = (axis: keyof Point): number =>
    (1 - share) ** 2 * a[axis] + 2 * share * (1 - share) * b[axis] + share ** 2 * c[axis];
  return { x: mix("x"), y: mix("y") };
}

const pathOf = ([a, b, c]: Curve): string => `M${a.x} ${a.y}Q${b.x} ${b.y} ${c.x} ${c.y}`;
const translate = ({ x, y }: Point): string => `translate(${x} ${y})`;
