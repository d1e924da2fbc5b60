// The messages that are under way at the moment shown.
import type { Flight } from "../engine/recording.ts";
import { slowLinkMs } from "../engine/settings.ts";
import { classes, type Props } from "./parts.tsx";
import { curveOf, pointOn, translate } from "./geometry.ts";

/** A message that must open a connection first takes three link delays. Later ones count as held up. */
const delaysMax = 4;

export function Flights({ player }: Props) {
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
