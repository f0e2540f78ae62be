// The console's figures. tests/bench/console runs it.
import { readFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { setTimeout as rest } from "node:timers/promises";
import { parseArgs } from "node:util";
import { browser, kubectl, newPage, origin, press, sees, troupe } from "./browser";

const options = parseArgs({ options: { messages: { type: "string" }, seconds: { type: "string" } } }).values;
const messages = Number(options.messages ?? 1_000_000);
const seconds = Number(options.seconds ?? 10);
const quantile = (all: number[], share: number) =>
  all.toSorted((a, b) => a - b)[Math.floor((all.length - 1) * share)]?.toFixed(1);

async function open(view: string) {
  const page = await newPage();
  await page.goto(troupe("console").replace("#", `${view}#`));
  await sees(page, "kubernetes-admin");
  return page;
}

/** With an empty cache, from the address with its code until the first page shows the nodes. */
async function firstLoad() {
  const times = [];
  let bytes = 0;
  for (let round = 0; round < 3; round++) {
    const page = await newPage();
    await page.addInitScript(() =>
      new MutationObserver(() => document.querySelector("main [role=cell]") && performance.mark("usable")).observe(
        document,
        { childList: true, subtree: true },
      ),
    );
    await page.goto(troupe("console"));
    await sees(page, "node-1");
    times.push(await page.evaluate(() => performance.getEntriesByName("usable")[0]?.startTime ?? Number.NaN));
    bytes = await page.evaluate(() =>
      (performance.getEntries() as PerformanceResourceTiming[])
        .filter((e) => e.initiatorType && e.initiatorType !== "fetch")
        .reduce((sum, e) => sum + e.transferSize, 0),
    );
    await page.context().close();
  }
  console.log(
    `first load: ${Math.round(bytes / 1000)} KB of files, usable after ${quantile(times, 0.5)} ms (median of 3)`,
  );
}

/** Of the masters together. */
async function cost(): Promise<string> {
  const { masters } = JSON.parse(troupe("status -o json"));
  const stat = (field: number): number =>
    [...masters].reduce(
      (sum, { pid }) => sum + Number(readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[field - 1]),
      0,
    );
  const ticks = () => stat(14) + stat(15); // hundredths of a second
  const before = ticks();
  await rest(seconds * 1000);
  return `${((ticks() - before) / seconds).toFixed(1)}% of a core, ${Math.round(stat(24) / 256)} MiB`;
}

async function tenConsoles() {
  console.log(`the three masters without consoles: ${await cost()}`);
  const views = [
    "",
    "actors",
    "objects/pods",
    "objects/deployments/default/web",
    "messages?q=deployment/web&live=true",
  ];
  const pages = [];
  for (const view of [...views, ...views]) pages.push(await open(view));
  console.log(`with ten (two each of cluster, actors, pods, an object, live messages): ${await cost()}`);
  for (const page of pages) await page.context().close();
}

/** A read is four messages or more. */
async function fillTrace() {
  const { clusters, users } = JSON.parse(kubectl("config view --raw -o json"));
  const pem = (key: string) => Buffer.from({ ...clusters[0].cluster, ...users[0].user }[`${key}-data`], "base64");
  const agent = new Agent({
    keepAlive: true,
    ca: pem("certificate-authority"),
    cert: pem("client-certificate"),
    key: pem("client-key"),
  });
  const read = () =>
    new Promise((done, failed) =>
      request(`${origin}/api/v1/namespaces/default`, { agent }, (answer) => answer.resume().on("end", done))
        .on("error", failed)
        .end(),
    );
  let left = messages / 4;
  await Promise.all(
    Array.from({ length: 12 }, async () => {
      while (left-- > 0) await read();
    }),
  );
  agent.destroy();
}

async function scrolling() {
  await fillTrace();
  const page = await open("messages?q=since:1h");
  const began = Date.now();
  await press(page, "Load up to a million");
  await page.getByText("Load up to a million").waitFor({ state: "detached", timeout: 600_000 });
  const table = page.getByRole("table");
  console.log(
    `${Number(await table.getAttribute("aria-rowcount")) - 1} messages fetched in ${(Date.now() - began) / 1000} s`,
  );
  for (const jumps of [false, true]) {
    const frames = await table.evaluate(async (box, far) => {
      const times = [];
      for (let last = await new Promise(requestAnimationFrame); times.length < 240; ) {
        box.scrollTop += far ? box.scrollHeight / 250 : 40;
        const now = await new Promise(requestAnimationFrame);
        times.push(now - last);
        last = now;
      }
      return times;
    }, jumps);
    console.log(
      `frames, ${jumps ? "dragged from end to end" : "by the wheel"}: median ${quantile(frames, 0.5)} ms, p99 ${quantile(frames, 0.99)} ms, longest ${quantile(frames, 1)} ms`,
    );
  }
}

kubectl("apply -f ../examples/ha-cluster/web.yaml");
kubectl("rollout status deployment/web");
await firstLoad();
if (seconds > 0) await tenConsoles();
if (messages > 0) await scrolling();
await browser.close();
