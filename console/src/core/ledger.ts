// A search's messages, the newest first, in 56 bytes each: a million objects would stall the collector.
import type { Found, Message } from "./message";

const textFields = ["process", "sender", "receiver", "type", "object", "outcome"] as const;
const timeFields = ["enqueued", "started", "ended"] as const;
const blockRows = 4096;
/** Milliseconds. Times are rounded here and not on the server, so pages overlap by this. */
const overlap = 0.002;

export type Entry = Omit<Message, "causes">;

export class Ledger {
  length = 0;
  /** Up to when the next page is to be asked for; absent: there is none. */
  next?: number;
  /** Processes that did not answer for some page, with the reason. */
  readonly missing = new Set<string>();
  private readonly blocks: { ids: BigUint64Array; times: Float64Array; texts: Uint32Array }[] = [];
  private readonly texts: string[] = [];
  private readonly numbers = new Map<string, number>();

  /** Each process has given its newest `limit`: the page is whole only back to where the first of them was cut. */
  take({ events, more, missing }: Found, limit: number): void {
    for (const why of missing) this.missing.add(why);
    const given = new Map<string, { oldest: number; count: number }>();
    for (const m of events) {
      const of = given.get(m.process) ?? { oldest: m.enqueued, count: 0 };
      of.count++;
      given.set(m.process, of);
    }
    const cuts = [...given.values()].filter((of) => of.count >= limit).map((of) => of.oldest);
    const whole = Math.max(events[0]?.enqueued ?? 0, ...(more ? cuts : []));
    const known = new Set<string>();
    for (let i = this.length - 1; i >= 0 && this.at(i).enqueued <= (this.next ?? 0) + overlap; i--)
      known.add(this.at(i).id);
    const fresh = events.filter((m) => m.enqueued >= whole && !known.has(m.id));
    for (const m of fresh.reverse()) this.add(m);
    this.next = more && fresh.length > 0 ? whole + overlap : undefined;
  }

  /** A request's `object` is its verb and path. Throws a RangeError beyond the end. */
  at(index: number): Entry {
    const block = this.blocks[Math.floor(index / blockRows)];
    if (!block || index >= this.length) throw new RangeError(`there is no message ${index}`);
    const row = index % blockRows;
    const entry = { id: String(block.ids[row]) } as Entry;
    for (const [i, field] of timeFields.entries()) entry[field] = block.times[row * timeFields.length + i] ?? 0;
    for (const [i, field] of textFields.entries())
      entry[field] = this.texts[block.texts[row * textFields.length + i] ?? 0] ?? "";
    return entry;
  }

  private add(message: Message): void {
    const by = message.asked_by;
    const m = by?.verb ? { ...message, sender: by.user, object: `${by.verb} ${by.path}` } : message;
    const row = this.length++ % blockRows;
    let block = this.blocks.at(-1);
    if (!block || row === 0) {
      block = {
        ids: new BigUint64Array(blockRows),
        times: new Float64Array(blockRows * timeFields.length),
        texts: new Uint32Array(blockRows * textFields.length),
      };
      this.blocks.push(block);
    }
    block.ids[row] = BigInt(m.id);
    block.times.set(
      timeFields.map((field) => m[field]),
      row * timeFields.length,
    );
    block.texts.set(
      textFields.map((field) => this.numberOf(m[field])),
      row * textFields.length,
    );
  }

  private numberOf(text: string): number {
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.texts.push(text) - 1;
      this.numbers.set(text, number);
    }
    return number;
  }
}
