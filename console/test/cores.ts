// Tables and seeded properties of src/core.
import { deepEqual, equal, ok, throws } from "node:assert/strict";
import { test } from "node:test";
import { type Actor, shownRows, treeOf } from "../src/core/actors";
import { chainTo, following, spentIn } from "../src/core/chain";
import { joined, messagesOf, Pulses, readPiece, readRun, type Stored, type Summary } from "../src/core/chaos";
import { difference } from "../src/core/difference";
import { quantity, span } from "../src/core/format";
import { columnsOf, heapsOf, rangeOf, roundStep, stopwatch, ticksIn, within } from "../src/core/lanes";
import { Ledger } from "../src/core/ledger";
import { type Message, readFound, writesIn } from "../src/core/message";
import { requested, type Thing } from "../src/core/object";
import { scaleOf, ticksOf } from "../src/core/scale";
import { readSearch } from "../src/core/search";
import { windowOf } from "../src/core/window";

function seeded(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 48271) % 2147483647;
    return state % below;
  };
}

const message = (id: number, at: number, more: Partial<Message> = {}): Message => ({
  id: String(id),
  causes: [],
  process: "m",
  sender: "",
  receiver: "api/front",
  type: "t",
  object: "",
  outcome: "handled",
  enqueued: at,
  started: at,
  ended: at + 1,
  ...more,
});

test("quantities, spans and ticks", () => {
  deepEqual(
    ["250m", "2", "1Ki", "1k", "3Gi", "1e3", "1E", "", "x", "1.2.3"].map((text) => quantity(text)),
    [0.25, 2, 1024, 1000, 3 * 2 ** 30, 1000, 1e18, 0, 0, 0],
  );
  deepEqual([0, 0.03, 48.84, 1500, 240e3].map(span), ["0 ms", "30 µs", "48.8 ms", "1.5 s", "4 min"]);
  deepEqual([ticksOf(3, 49, 5), ticksOf(1, 1, 5)], [[10, 20, 30, 40], []]);
});

test("a stretched axis gives short steps room, and can be read back", () => {
  const scale = scaleOf(0, 82, [1, 1, -5, 90]);
  deepEqual([0, 1, 82].map(scale.place), [0, 0.1, 1]);
  for (let time = -10; time < 100; time += 0.7) ok(Math.abs(scale.time(scale.place(time)) - time) < 1e-9);
});

test("an init container runs beside the sidecars before it", () => {
  const asks = (cpu: string, restartPolicy?: string) => ({ name: "", restartPolicy, resources: { requests: { cpu } } });
  const spec: Thing["spec"] = { initContainers: [asks("1", "Always"), asks("4")], containers: [asks("2")] };
  equal(requested({ spec } as Thing, "cpu"), 5);
});

test("ids keep their 64 bits, and texts that look like ids stay", () => {
  const object = '{"id":7,"causes":[1]}';
  const [m] = readFound(
    `{"events":[{"causes":[18446744073709551614,2],"id":18446744073709551615,"object":${JSON.stringify(object)}}]}`,
  ).events;
  deepEqual([m?.id, m?.causes, m?.object], ["18446744073709551615", ["18446744073709551614", "2"], object]);
});

test("which requests are changes", () => {
  for (const [verb, path, told] of [
    ["PATCH", "/apis/apps/v1/namespaces/a/deployments/web/scale", "scale,deployments,a,web"],
    ["POST", "/api/v1/namespaces/a/pods", "create,pods,a,"],
    ["DELETE", "/api/v1/namespaces/a", "delete,namespaces,,a"],
    ["GET", "/api/v1/pods", ""],
    ["POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", ""],
    ["POST", "/troupe/debug/show", ""],
  ] as const) {
    const found = writesIn([message(1, 0, { asked_by: { user: "ada", verb, path, agent: "", address: "" } })]);
    equal(found.map((w) => [w.wish, w.plural, w.namespace, w.name]).join(), told);
  }
});

test("the critical path takes the cause that came last", () => {
  const end = message(4, 10, { causes: ["2", "3"], receiver: "scheduler" });
  const all = [
    message(1, 0),
    message(2, 1, { causes: ["1"] }),
    message(3, 2, { causes: ["1"], receiver: "replica" }),
    message(9, 3),
    end,
  ];
  const chain = chainTo(following(all, "1"), end);
  deepEqual(
    chain.path.map((step) => step.message.id),
    ["1", "3", "4"],
  );
  deepEqual([chain.messages.length, chain.took, spentIn(chain, "store")], [4, 11, 8]);
});

test("rings of causes end, and wrong clocks make no step negative", () => {
  const random = seeded(1);
  for (let round = 0; round < 200; round++) {
    const some = (id: number) => message(id, random(100), { causes: [random(30), random(40)].map(String) });
    const end = some(30);
    const { path, took } = chainTo([...Array.from({ length: 30 }, (_, id) => some(id)), end], end);
    ok(path.every((step) => step.took >= 0));
    equal(
      path.reduce((sum, step) => sum + step.took, 0),
      took,
    );
  }
});

test("pages of busy and quiet processes give every message once, in order", () => {
  const random = seeded(2);
  const all = Array.from({ length: 9000 }, (_, id) =>
    message(id, 1 + (id >> 1), { process: "aaaaaabbc".charAt(random(9)) }),
  );
  const ledger = new Ledger();
  do {
    const limit = 5 + random(400);
    const each = [..."abc"].map((p) => all.filter((m) => m.process === p && m.enqueued <= (ledger.next ?? Infinity)));
    const events = each.flatMap((some) => some.slice(-limit)).sort((a, b) => a.enqueued - b.enqueued);
    ledger.take({ events, more: each.some((some) => some.length > limit), missing: [] }, limit);
  } while (ledger.next);
  const taken = Array.from({ length: ledger.length }, (_, i) => ledger.at(i));
  equal(new Set(taken.map((m) => m.id)).size, all.length);
  deepEqual(
    taken.map((m) => m.enqueued),
    all.map((m) => m.enqueued).reverse(),
  );
});

test("a few rows cover what is in sight, down to the last of millions", () => {
  const random = seeded(3);
  for (const count of [30, 5000, 1e6, 1e7]) {
    const furthest = windowOf(count, 28, 600, 0).height - 600;
    equal(windowOf(count, 28, 600, furthest).end, count);
    for (let round = 0; round < 300; round++) {
      const at = random(furthest);
      const { top, first, end } = windowOf(count, 28, 600, at);
      ok(top <= at && top + (end - first) * 28 >= at + 600 && end - first < 40);
    }
  }
});

test("a search is read, or refused with a reason", () => {
  deepEqual(readSearch(" pod/a  user:system:x took:>5ms since:1s", 3000), {
    object: "pod/a",
    user: "system:x",
    longer: "5000000",
    since: "2000000000",
  });
  for (const text of ["took:5", "took:1constructor", "colour:red", "user:"])
    throws(() => readSearch(text, 0), SyntaxError);
  const random = seeded(4);
  const pieces = ["took:", "since:", ">", "9999", "1", ".", "d", "us", " ", "/", ":", "\0"];
  for (let round = 0; round < 5000; round++)
    try {
      const { longer = "0", since = "0" } = readSearch(
        Array.from({ length: 4 }, () => pieces[random(pieces.length)]).join(""),
        1.8e12,
      );
      ok(/^\d+$/.test(longer + since));
    } catch (error) {
      ok(error instanceof SyntaxError, String(error));
    }
});

test("differences name fields, and items by their names", () => {
  const before = { metadata: { resourceVersion: "1" }, list: [{ name: "a", n: 1 }, { name: "b" }], gone: {} };
  const after = { metadata: { resourceVersion: "2" }, list: [{ name: "b" }, { name: "a", n: 2 }], more: { x: null } };
  deepEqual(
    difference(before, after).map((c) => Object.values(c).join()),
    ["list[a].n,1,2", "gone,{},", "more.x,,null"],
  );
});

test("a tree sums up, and shows what is wanted inside closed branches", () => {
  const actors = ["", "a/b/c", "a/d", "e"].map((path) => ({ path, waiting: 2 }) as Actor);
  const rows = shownRows(
    treeOf({ name: "m", role: "master", actors, restarts: [] }),
    () => false,
    (row) => row.label === "c",
    true,
  );
  deepEqual(
    rows.map((row) => `${row.name} ${row.waiting}`),
    ["m 8", "m/a 4", "m/a/b 2", "m/a/b/c 2"],
  );
});

const began = "2026-01-01T00:00:00.000Z";
const head = (summary: object, annotations = {}): Stored => ({
  metadata: { name: "run-a", uid: "", resourceVersion: "", creationTimestamp: "", annotations },
  data: { summary: JSON.stringify({ id: "a", began, verdict: "running", invariants: [], ...summary }) },
});

test("a run is abandoned when its beat stands still, whatever its clock says", () => {
  const now = Date.parse(began) + 3600e3;
  for (const skew of [-600e3, 0, 600e3]) {
    const pulses = new Pulses();
    const state = (beat: number, at: number) => readRun(head({ beat: now + skew + beat }), pulses, now + at)?.state;
    equal(state(0, 0), skew < 0 ? "abandoned" : "running");
    equal(state(1000, 1000), "running");
    equal(state(1000, 30_000), "running");
    equal(state(1000, 32_000), "abandoned");
    equal(state(33_000, 33_000), "running");
  }
  equal(readRun(head({ beat: 0, verdict: "held", took: 5 }), new Pulses(), now)?.state, "held");
  equal(readRun(head({ beat: now }, { "troupe.io/stop": "true" }), new Pulses(), now)?.state, "stopping");
  for (const summary of ["", "null", "7", "{", '{"id": "a"}'])
    equal(readRun({ ...head({}), data: { summary } }, new Pulses(), now), undefined);
});

test("pieces join by time, also when one is lost", () => {
  const piece = (at: number, from: number) =>
    JSON.stringify({ events: [{ at }], requests: [{ name: "writes", from, good: [5, 6], failed: [0, 1] }] });
  const { marks, series } = joined([piece(9, 0), undefined, piece(2, 4)].map(readPiece));
  deepEqual(marks, [{ at: 2 }, { at: 9 }]);
  deepEqual(
    series.map((one) => columnsOf(one, [0, 10], 2)),
    [[0, 4].map((at) => ({ at, good: 11, failed: 1 }))],
  );
});

test("a mark's messages are those of its object, else of its actor, else of its moment", () => {
  const of = (mark: object) => Object.values(messagesOf({ began } as Summary, { at: 2.5, ...mark }));
  deepEqual(of({ object: "pod/a/b", actor: "node-1/pods" }), ["object:pod/a/b", "2026-01-01T00:00:03.500Z"]);
  deepEqual(of({ actor: "master-1/leader/job" }), ["actor:leader/job", "2026-01-01T00:00:03.500Z"]);
  deepEqual(of({ actor: "master-1" }), ["", "2026-01-01T00:00:02.500Z"]);
});

test("a run's axis", () => {
  deepEqual(
    [-1, 7.3, 59.99, 3723.4].map((s) => stopwatch(s, true)),
    ["0:00.0", "0:07.3", "0:59.9", "1:02:03.4"],
  );
  deepEqual(rangeOf({}, 600), [0, 600]);
  deepEqual(rangeOf({ at: "100" }, 600), [75, 105]);
  deepEqual(rangeOf({ at: "10" }, 40), [0, 40]);
  deepEqual(rangeOf({ from: "590", to: "610" }, 600), [580, 600]);
  for (const to of ["x", "Infinity", "-5"]) deepEqual(rangeOf({ from: "0", to }, 600), [0, 600]);
});

test("heaps hold each mark in sight once, and are no more than there is room for", () => {
  const draw = seeded(11);
  for (let round = 0; round < 200; round++) {
    const marks = Array.from({ length: draw(2000) }, () => ({ lane: "", text: "", at: draw(3600), lasts: draw(9) }));
    marks.sort((a, b) => a.at - b.at);
    const start = draw(4000) - 200;
    const [from, to] = within([start, start + draw(4000)], 3600);
    ok(from >= 0 && from < to && to <= 3600);
    const heaps = heapsOf(marks, [from, to], (to - from) / 100);
    ok(heaps.length <= 101 && heaps.every((h) => from <= h.at && h.at <= h.end && h.end <= to));
    deepEqual(
      heaps.flatMap((h) => h.marks),
      marks.filter((m) => m.at <= to && m.at + m.lasts >= from),
    );
    ok(ticksIn([from, to], roundStep((to - from) / 10)).length <= 11);
  }
});
