// The time axis of a chain. Starting a container takes a thousand times longer than a message: true to
// scale, all the rest is one stroke. Stretched, each step is as wide as the square root of its time.

/** Between milliseconds and places, which are 0 at the left edge and 1 at the right; both go on beyond the edges. */
export interface Scale {
  place: (time: number) => number;
  time: (place: number) => number;
  ticks: (most: number) => number[];
}

/** Along the line through the points (xs[i], ys[i]), which rise. */
function along(xs: number[], ys: number[], x: number): number {
  let [low, high] = [0, xs.length - 1];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((xs[middle] ?? 0) <= x) low = middle;
    else high = middle;
  }
  const [x0 = 0, x1 = 1, y0 = 0, y1 = 1] = [xs[low], xs[high], ys[low], ys[high]];
  return y0 + ((x - x0) * (y1 - y0)) / (x1 - x0);
}

/** Round numbers from `from` to `to`, at most about `most`. */
export function ticksOf(from: number, to: number, most: number): number[] {
  const least = (to - from) / Math.max(1, most);
  const step = [1, 2, 5, 10].map((n) => n * 10 ** Math.floor(Math.log10(least))).find((n) => n >= least);
  if (!step) return [];
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, i) => (first + i) * step);
}

/** `from` is before `to`. `steps` are the times at which steps begin; none: true to scale. */
export function scaleOf(from: number, to: number, steps: number[]): Scale {
  const times = [from, ...new Set(steps.filter((t) => t > from && t < to)), to].sort((a, b) => a - b);
  let whole = 0;
  const sums = times.map((t, i) => {
    whole += Math.sqrt(t - (times[i - 1] ?? t));
    return whole;
  });
  const places = sums.map((sum) => sum / whole);
  const time = (place: number) => along(places, times, place);
  const roundNear = (i: number, most: number) => ticksOf(time(i / most), time((i + 0.25) / most), 3).slice(0, 1);
  return {
    place: (t) => along(times, places, t),
    time,
    ticks: (most) =>
      times.length === 2 ? ticksOf(from, to, most) : Array.from({ length: most }, (_, i) => roundNear(i, most)).flat(),
  };
}
