// A table of any length: only the rows in sight exist.
// biome-ignore-all lint/a11y: table elements cannot be positioned so; the roles say what these are
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { windowOf } from "../core/window";
import { useSize } from "./hooks";

interface Props {
  label: string;
  count: number;
  cells: (index: number) => ComponentChildren[];
  heads?: ComponentChildren[];
  /** As grid-template-columns. */
  widths: string;
  rowHeight?: number;
  chosen?: number;
  /** Whenever this is another value, and the end was in sight, it stays so. */
  tail?: unknown;
  nearEnd?: () => void;
}

export function Rows({ label, count, cells, heads, widths, rowHeight = 30, chosen, tail, nearEnd }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const atEnd = useRef(true);
  const [scrolled, setScrolled] = useState(0);
  const sight = useSize(box).height - (heads ? rowHeight : 0);
  const { height, top, first, end } = windowOf(count, rowHeight, sight, scrolled);

  useLayoutEffect(() => {
    if (tail && atEnd.current) box.current?.scrollTo({ top: height });
  }, [tail, height, sight]);
  useEffect(() => {
    if (chosen === undefined || chosen < 0 || sight <= 0 || (chosen >= first && chosen < end)) return;
    box.current?.scrollTo({ top: (chosen / count) * height - sight / 2 });
  }, [chosen, sight]);
  useEffect(() => {
    if (scrolled > 0 && end + 100 > count) nearEnd?.();
  }, [end, count]);

  const onScroll = () => {
    const now = box.current?.scrollTop ?? 0;
    atEnd.current = now + sight >= height - rowHeight || (atEnd.current && now >= scrolled);
    setScrolled(now);
  };
  const rows = [];
  for (let i = first; i < end; i++)
    rows.push(
      // Keys come round again, so that far jumps only change texts.
      <div
        role="row"
        key={i % (Math.ceil(Math.max(0, sight) / rowHeight) + 16)}
        aria-rowindex={i + (heads ? 2 : 1)}
        class={i === chosen ? "chosen" : undefined}
      >
        {cells(i).map((cell) => (
          <div role="cell">{cell}</div>
        ))}
      </div>,
    );
  return (
    <div
      class="rows"
      ref={box}
      role="table"
      aria-label={label}
      aria-rowcount={count + (heads ? 1 : 0)}
      tabIndex={0}
      onScroll={onScroll}
      style={{ "--widths": widths, "--row": `${rowHeight}px` }}
    >
      {heads && (
        <div role="row" class="head">
          {heads.map((head) => (
            <div role="columnheader">{head}</div>
          ))}
        </div>
      )}
      <div role="rowgroup" style={{ height: `${height}px` }}>
        <div style={{ transform: `translateY(${top}px)` }}>{rows}</div>
      </div>
    </div>
  );
}
