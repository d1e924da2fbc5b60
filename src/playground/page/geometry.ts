// Where members and their links lie in the picture. The client is at the origin.
import type { Flight, Party } from "../engine/recording.ts";

interface Point {
  readonly x: number;
  readonly y: number;
}

/** A quadratic Bézier curve. */
type Curve = readonly [Point, Point, Point];

export const memberRadius = 39;
const clientRadius = 22;
const laneOffset = 5;

export const viewBoxOf = (count: number): string =>
  count === 3 ? "-240 -250 480 420" : "-240 -232 480 448";

export function positionOf(party: Party, count: number): Point {
  if (party === "client") return { x: 0, y: 0 };
  const [angle, radius] = [(2 * Math.PI * party) / count, count === 3 ? 195 : 178];
  return { x: radius * Math.sin(angle), y: -radius * Math.cos(angle) };
}

/** Each direction of a Stream has its own straight lane. HTTP requests take an arc outside them. */
export function curveOf(way: Pick<Flight, "from" | "to" | "channel">, count: number): Curve {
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

export function pointOn([a, b, c]: Curve, share: number): Point {
  const mix = (axis: keyof Point): number =>
    (1 - share) ** 2 * a[axis] + 2 * share * (1 - share) * b[axis] + share ** 2 * c[axis];
  return { x: mix("x"), y: mix("y") };
}

export const pathOf = ([a, b, c]: Curve): string => `M${a.x} ${a.y}Q${b.x} ${b.y} ${c.x} ${c.y}`;
export const translate = ({ x, y }: Point): string => `translate(${x} ${y})`;
