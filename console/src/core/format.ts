// Numbers and times in words. Spans are milliseconds, moments milliseconds since 1970.
const grouped = new Intl.NumberFormat("en");
export const number = (n: number): string => grouped.format(n);
export const counted = (n: number, one: string, many = `${one}s`): string => `${number(n)} ${n === 1 ? one : many}`;
export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
const short = (n: number): number => Number(n.toPrecision(3));

export function span(ms: number): string {
  if (ms <= 0) return "0 ms";
  if (ms < 1) return `${Math.round(ms * 1000)} µs`;
  if (ms < 1000) return `${short(ms)} ms`;
  if (ms < 120e3) return `${short(ms / 1000)} s`;
  if (ms < 7200e3) return `${Math.floor(ms / 60e3)} min`;
  return ms < 172800e3 ? `${Math.floor(ms / 3600e3)} h` : `${Math.floor(ms / 86400e3)} d`;
}

/** Since a time of the API, which counts in seconds. */
export const age = (time: string, now: number): string =>
  span(Math.max(1, Math.floor((now - Date.parse(time)) / 1000)) * 1000);

/** The local time of day. */
export function clock(moment: number | string, fine = false): string {
  const at = new Date(moment);
  const time = [at.getHours(), at.getMinutes(), at.getSeconds()].map((n) => String(n).padStart(2, "0")).join(":");
  return fine ? `${time}.${String(at.getMilliseconds()).padStart(3, "0")}` : time;
}

/** With the day, unless it is that of `now`. */
export function dated(moment: number | string, now: number): string {
  const day = new Date(moment).toDateString();
  return day === new Date(now).toDateString() ? clock(moment) : `${day.slice(4, 10)} ${clock(moment)}`;
}

export function bytes(n: number): string {
  const power = Math.max(0, Math.min(5, Math.floor(Math.log2(n) / 10)));
  return `${short(n / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB", "PiB"][power]}`;
}

/** A quantity of Kubernetes ("250m", "2Gi", "1e3") in its base unit; 0 for what is none. */
export function quantity(text = ""): number {
  const [, digits, prefix = " ", binary] = /^([+-]?[\d.]+(?:[eE][+-]?\d+)?)([numkKMGTPE])?(i)?$/.exec(text) ?? [];
  const power = "num kMGTPE".indexOf(prefix === "K" ? "k" : prefix) - 3;
  return Number(digits) * (binary ? 1024 : 1000) ** power || 0;
}
