// A run's marks and requests on one axis. Each is a link; the table of events has them for the keyboard.
import { useRef, useState } from "preact/hooks";
import type { Story } from "../api/chaos";
import { withQuery } from "../api/http";
import { type Mark, messagesOf, type Run } from "../core/chaos";
import { number } from "../core/format";
import { columnsOf, type Heap, heapsOf, type Range, roundStep, stopwatch, ticksIn } from "../core/lanes";
import { useSize } from "../ui/hooks";
import { here } from "../ui/route";

const titles: Record<string, string> = {
  phase: "Phases",
  fault: "Faults",
  election: "Elections",
  restart: "Restarts",
  workload: "Workload",
  probe: "Outages",
  invariant: "Invariants",
};

// Pixels.
const axis = 22;
const margin = 6;
const laneHeight = 30;
const markWidth = 5;

export const messagesPage = (run: Run, mark: Partial<Mark> & { at: number }): string =>
  withQuery("/console/messages", messagesOf(run, mark));
export const rangeQuery = ([from, to]: Range) => ({ from: from.toFixed(2), to: to.toFixed(2) });

interface Props extends Story {
  range: Range;
  /** A moment to point at. */
  at?: number;
  zoom: (to: Range) => void;
}

export function Lanes({ run, marks, series, range, at, zoom }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const { width } = useSize(box);
  const [tip, setTip] = useState<{ x: number; row: number; lines: string[] }>();
  const [drag, setDrag] = useState<[number, number]>();
  const [from, to] = range;
  const perPixel = (to - from) / Math.max(1, width - 2 * margin);
  const x = (time: number) => margin + (Math.min(to, Math.max(from, time)) - from) / perPixel;
  const top = (row: number) => axis + row * laneHeight;
  const lanes = Object.keys(titles);
  const names = [...Object.values(titles), ...series.map((s) => s.name)];
  const height = top(names.length);

  const link = (href: string, row: number, time: number, lines: string[]) => ({
    href,
    tabindex: -1,
    "aria-label": lines[0],
    onPointerEnter: () => setTip({ x: x(time), row, lines }),
    onPointerLeave: () => setTip(undefined),
  });

  /** A heap opens up, until no zoom would part it. */
  const heap = (row: number) => (one: Heap, i: number, all: Heap[]) => {
    const [first = { at: one.at, text: "" }, last = first] = [one.marks[0], one.marks.at(-1)];
    const spread = last.at - one.at;
    const parts = spread > 0.01 && to - from > 1;
    const href = parts ? here(rangeQuery([one.at - spread, last.at + spread])) : messagesPage(run, first);
    const lines = one.marks.slice(0, 4).map((m) => `${stopwatch(m.at, true)} ${m.text}`);
    if (one.marks.length > 4) lines.push(`and ${number(one.marks.length - 4)} more`);
    const room = x(all[i + 1]?.at ?? to) - x(one.at) - 14;
    return (
      <a key={one.at} {...link(href, row, one.at, lines)}>
        <rect class="lasting" x={x(one.at)} y={top(row) + 7} width={x(one.end) - x(one.at)} height={16} />
        <rect x={x(one.at) - markWidth / 2} y={top(row) + 7} width={markWidth} height={16} rx={2} />
        {last.text.length * 5.8 < room && (
          <text x={x(one.at) + 7} y={top(row) + 19}>
            {last.text}
          </text>
        )}
      </a>
    );
  };

  /** Any failure shows, however small its share. */
  const requests = (one: Story["series"][number], row: number) => {
    const step = roundStep(Math.max(1, 5 * perPixel));
    const columns = columnsOf(one, range, step);
    const most = Math.max(...columns.map((c) => c.good + c.failed));
    return columns.map(({ at: time, good, failed }) => {
      const [low, high] = [good && Math.max(1, (good / most) * 20), failed && Math.max(4, (failed / most) * 20)];
      const across = { x: x(time), width: Math.max(0, x(time + step) - x(time) - 1) };
      const says = `${stopwatch(time)} ${number(good)} good, ${number(failed)} failed`;
      return (
        <a key={time} {...link(messagesPage(run, { at: time + step }), row, time, [says])}>
          <rect class="answered" {...across} y={top(row + 1) - 2 - low} height={low} />
          {failed > 0 && <rect class="broken" {...across} y={top(row + 1) - 2 - low - high} height={high} />}
        </a>
      );
    });
  };

  const pointerX = (e: PointerEvent) => e.clientX - (box.current?.getBoundingClientRect().left ?? 0);
  const dragged = drag && Math.abs(drag[1] - drag[0]) > margin && ([Math.min(...drag), Math.max(...drag)] as const);
  const moved = (e: PointerEvent) => {
    if (!drag) return;
    if (!e.buttons) return setDrag(undefined);
    if (dragged) box.current?.setPointerCapture(e.pointerId); // no sooner: it takes the click from a link
    setDrag([drag[0], pointerX(e)]);
  };
  const released = () => {
    if (dragged) zoom(dragged.map((px) => from + (px - margin) * perPixel) as Range);
    setDrag(undefined);
    setTip(undefined);
  };
  const tickStep = roundStep(90 * perPixel);
  return (
    <div class="timeline run-lanes">
      <ul aria-label="Lanes" style={{ paddingTop: `${axis}px`, lineHeight: `${laneHeight}px` }}>
        {names.map((name) => (
          <li title={name}>{name}</li>
        ))}
      </ul>
      <div
        ref={box}
        class="plot"
        onPointerDown={(e) => setDrag([pointerX(e), pointerX(e)])}
        onPointerMove={moved}
        onPointerUp={released}
      >
        {/* biome-ignore lint/a11y/noSvgWithoutTitle: a title would show as a tip over every mark */}
        <svg width="100%" height={height} onDragStart={(e) => e.preventDefault()}>
          <path class="grid" d={[0, ...names].map((_, row) => `M0 ${top(row)}H${width}`).join("")} />
          {ticksIn(range, tickStep).map((tick) => (
            <g key={tick}>
              <path class="grid" d={`M${x(tick)} 2V${height}`} />
              {x(tick) < width - 50 && (
                <text x={x(tick) + 5} y={12}>
                  {stopwatch(tick, tickStep < 1)}
                </text>
              )}
            </g>
          ))}
          {lanes.map((lane, row) => (
            <g key={lane} class={`of-${lane}`}>
              {heapsOf(
                marks.filter((m) => m.lane === lane),
                range,
                (markWidth + 1) * perPixel,
              ).map(heap(row))}
            </g>
          ))}
          {series.map((one, i) => (
            <g key={one.name} class="requests">
              {requests(one, lanes.length + i)}
            </g>
          ))}
          {at !== undefined && at >= from && at <= to && <path class="cursor" d={`M${x(at)} ${axis}V${height}`} />}
          {dragged && <rect x={dragged[0]} width={dragged[1] - dragged[0]} height={height} />}
        </svg>
        {tip && !dragged && (
          <div
            class="tip"
            style={{ top: `${top(tip.row + 1)}px`, left: `${tip.x}px`, translate: `${(-100 * tip.x) / width}%` }}
          >
            {tip.lines.map((line) => (
              <p>{line}</p>
            ))}
          </div>
        )}
      </div>
    </div>
  );
}
