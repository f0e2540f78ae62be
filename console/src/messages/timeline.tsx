// Lanes and time. All messages of a role are one SVG path, so that thousands cost no more elements than ten.
import { useMemo, useRef, useState } from "preact/hooks";
import { type Chain, type Fold, laneOf, lanesOf } from "../core/chain";
import { number, span } from "../core/format";
import { type Message, roleNames } from "../core/message";
import { type Scale, scaleOf } from "../core/scale";
import { useSize } from "../ui/hooks";

interface Props {
  chain: Chain;
  fold: Fold;
  /** Milliseconds from the chain's start. */
  range: [number, number];
  stretched: boolean;
  person?: string;
  chosen?: Message;
  choose: (id: string) => void;
  zoom: (from: number, to: number) => void;
}

// Pixels.
const axis = 22;
const margin = 8;
const near = 24;

function layOut({ chain, fold, range: [from, to], person, stretched }: Props, width: number) {
  const lanes = [...(person ? [person] : []), ...lanesOf(chain, fold)];
  const rows = new Map(lanes.map((name, i) => [name, i]));
  const laneHeight = lanes.length > 12 ? 22 : 36;
  const room = Math.max(1, width - 2 * margin);
  const scale = scaleOf(
    from,
    to,
    stretched ? [...chain.path.map((s) => s.message.enqueued - chain.start), chain.took] : [],
  );
  const x = (time: number) => Math.max(-1e4, Math.min(1e5, margin + scale.place(time - chain.start) * room));
  const rowY = (row: number) => axis + (row + 0.5) * laneHeight;
  const y = (m: Message) => rowY(rows.get(laneOf(chain, m, fold)) ?? 0);
  const mark = (m: Message, until = m.ended) =>
    `M${x(m.started) - 0.5} ${y(m)}H${Math.max(x(until) - 1.5, x(m.started) + 2)}`;
  const link = (cause: Message | undefined, m: Message) =>
    cause ? `M${x(Math.min(cause.ended, m.enqueued))} ${y(cause)}H${x(m.enqueued)}L${x(m.started)} ${y(m)}` : "";
  const links = (m: Message) => m.causes.map((id) => link(chain.byId.get(id), m)).join("");
  const layers = roleNames.map((role) => {
    const all = chain.messages.filter((m) => chain.role(m) === role);
    const steps = chain.path.filter((step) => step.role === role);
    return {
      role,
      links: all.map(links).join(""),
      marks: all.map((m) => mark(m)).join(""),
      steps: steps.map((s) => mark(s.message, s.message.enqueued + s.took)).join(""),
    };
  });
  const strong = chain.path.map(({ message }, i) => link(chain.path[i - 1]?.message, message)).join("");
  const first = chain.path[0]?.message;
  const entry = person && first ? `M${x(first.enqueued)} ${rowY(0)}L${x(first.started)} ${y(first)}` : "";
  const lasts = new Map(chain.path.map((s) => [s.message, s.message.enqueued + s.took]));
  const nearest = (px: number, py: number) => {
    let [best, least]: [Message | undefined, number] = [undefined, near];
    for (const m of chain.messages) {
      const distance = Math.hypot(Math.max(0, x(m.started) - px, px - x(lasts.get(m) ?? m.ended)), y(m) - py);
      if (distance < least) [best, least] = [m, distance];
    }
    return best;
  };
  return {
    lanes,
    laneHeight,
    scale,
    x,
    y,
    rowY,
    links,
    layers,
    strong: entry + strong,
    nearest,
    timeAt: (px: number) => scale.time((px - margin) / room),
  };
}

/** The pointer moves through time, the arrow keys from step to step of the critical path. */
function Scrubber({ chain, scale, chosen, choose }: Props & { scale: Scale }) {
  const [held, setHeld] = useState<number>();
  const at = (chosen?.enqueued ?? 0) - chain.start;
  const stepAt = (time: number) =>
    Math.max(
      0,
      chain.path.findLastIndex((s) => s.message.enqueued - chain.start <= time),
    );
  const show = (index: number) => {
    const message = chain.path[index]?.message;
    if (message && message !== chosen) choose(message.id);
  };
  const pressed = (key: KeyboardEvent) => {
    const move = { ArrowLeft: -1, ArrowRight: 1 }[key.key];
    if (!move) return;
    key.preventDefault();
    const index = chain.path.findIndex((s) => s.message === chosen);
    show((index < 0 ? stepAt(at) : index) + move);
  };
  return (
    <>
      <span class="soft">at {span(at)}</span>
      <input
        type="range"
        aria-label="Scrub through time"
        aria-valuetext={`${span(at)}: ${chosen?.type}`}
        min={0}
        max={1}
        step="any"
        value={held ?? scale.place(at)}
        onKeyDown={pressed}
        onChange={() => setHeld(undefined)}
        onInput={({ currentTarget: { valueAsNumber } }) => {
          setHeld(valueAsNumber);
          show(stepAt(scale.time(valueAsNumber)));
        }}
      />
    </>
  );
}

export function Timeline(props: Props) {
  const { chain, fold, range, person, choose, zoom } = props;
  const chosen = chain.byId.get(props.chosen?.id ?? "");
  const box = useRef<HTMLDivElement>(null);
  const { width } = useSize(box);
  const plan = useMemo(() => layOut(props, width), [chain, fold, width, props.stretched, ...range]);
  const [pointer, setPointer] = useState<{ x: number; over?: Message }>();
  const pressedAt = useRef<number>();
  const { x, y, rowY } = plan;
  const height = axis + plan.lanes.length * plan.laneHeight;
  const over = pointer?.over;
  const dragged = pressedAt.current;

  const released = ({ offsetX, offsetY }: PointerEvent) => {
    const began = pressedAt.current ?? offsetX;
    const hit = plan.nearest(offsetX, offsetY);
    left();
    if (Math.abs(offsetX - began) > margin)
      zoom(plan.timeAt(Math.min(began, offsetX)), plan.timeAt(Math.max(began, offsetX)));
    else if (hit) choose(hit.id);
  };
  const left = () => {
    pressedAt.current = undefined;
    setPointer(undefined);
  };
  const around = (m?: Message) =>
    m && (
      <g class="picked">
        <path d={[m, ...chain.messages.filter((e) => e.causes.includes(m.id))].map(plan.links).join("")} />
        <circle cx={x(m.started)} cy={y(m)} r={7} />
      </g>
    );
  const named = chain.path.filter(
    (s) =>
      x(s.message.enqueued + s.took) - x(s.message.enqueued) > s.message.type.length * 6 + 8 && plan.laneHeight > 30,
  );
  return (
    <div class={`timeline by-${fold}`}>
      <ul aria-label="Lanes" style={{ paddingTop: `${axis}px`, lineHeight: `${plan.laneHeight}px` }}>
        {plan.lanes.map((name) => (
          <li title={name}>{name}</li>
        ))}
      </ul>
      <div
        ref={box}
        class="plot"
        onPointerUp={released}
        onPointerLeave={left}
        onPointerDown={(e) => {
          pressedAt.current = e.offsetX;
          e.currentTarget.setPointerCapture(e.pointerId);
        }}
        onPointerMove={(e) => setPointer({ x: e.offsetX, over: plan.nearest(e.offsetX, e.offsetY) })}
      >
        <svg
          width="100%"
          height={height}
          role="img"
          aria-label={`${chain.path.length} steps of the critical path; the slider below goes through them`}
        >
          <path class="grid" d={plan.lanes.map((_, i) => `M0 ${rowY(i)}H${width}`).join("")} />
          {plan.scale.ticks(width / 100).map((tick) => (
            <g key={tick}>
              <path class="grid" d={`M${x(chain.start + tick)} 2V${height}`} />
              {x(chain.start + tick) < width - 50 && (
                <text x={x(chain.start + tick) + 5} y={12}>
                  {tick >= 10_000 ? `${number(tick / 1000)} s` : `${number(tick)} ms`}
                </text>
              )}
            </g>
          ))}
          {plan.layers.map((l) => (
            <g key={l.role} class={l.role}>
              <path class="links" d={l.links} />
              <path class="marks" d={l.marks} />
            </g>
          ))}
          <path class="strong" d={plan.strong} />
          {plan.layers.map((l) => (
            <path key={l.role} class={`steps ${l.role}`} d={l.steps} />
          ))}
          {person && <circle class="person" cx={x(chain.start)} cy={rowY(0)} r={5} />}
          {named.map(({ message: m }) => (
            <text key={m.id} x={x(m.enqueued) + 4} y={y(m) - 9}>
              {m.type}
            </text>
          ))}
          {chosen && <path class="cursor" d={`M${x(chosen.started)} ${axis}V${height}`} />}
          {around(chosen)}
          {around(over)}
          {pointer && dragged !== undefined && (
            <rect x={Math.min(dragged, pointer.x)} width={Math.abs(dragged - pointer.x)} height={height} />
          )}
        </svg>
        {over && (
          <div
            class="tip"
            style={{ top: `${y(over) + 14}px`, left: `${pointer.x}px`, translate: `${(-100 * pointer.x) / width}%` }}
          >
            <b>{over.type}</b> {over.object}
          </div>
        )}
      </div>
      <Scrubber {...props} scale={plan.scale} chosen={chosen} />
    </div>
  );
}
