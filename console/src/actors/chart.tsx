import { useLayoutEffect, useRef } from "preact/hooks";
import Plot from "uplot";
import { useCell, useSize } from "../ui/hooks";
import { styled, theme } from "../ui/theme";

/** Messages handled a second, and those that wait, by seconds before now. */
export function Chart({ data }: { data: [number[], number[], number[]] }) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<Plot>();
  const { width } = useSize(box);
  useLayoutEffect(() => {
    if (!box.current || !width) return;
    const axis = {
      stroke: styled("soft"),
      font: `11px ${styled("sans")}`,
      grid: { stroke: styled("line"), width: 1 },
      ticks: { show: false },
    };
    const series = (colour: string) => ({
      stroke: styled(colour),
      fill: `${styled(colour)}22`,
      width: 1.5,
      points: { show: false },
    });
    const options: Plot.Options = {
      width,
      height: 110,
      legend: { show: false },
      cursor: { show: false },
      scales: { x: { time: false, range: [-60, 0] }, y: { range: (_plot, _least, most) => [0, Math.max(4, most)] } },
      axes: [
        { ...axis, size: 22, values: (_, ticks) => ticks.map((t) => (t ? `${t} s` : "now")) },
        { ...axis, size: 40 },
      ],
      series: [{}, series("accent"), series("slow")],
    };
    plot.current = new Plot(options, data, box.current);
    return () => plot.current?.destroy();
  }, [width, useCell(theme)]);
  useLayoutEffect(() => plot.current?.setData(data), [data]);
  return <div ref={box} class="chart" role="img" aria-label="Handled and waiting messages over the last minute" />;
}
