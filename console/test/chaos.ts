// A user breaks the cluster through the Chaos view. tests/e2e/console-chaos runs it.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { parseArgs } from "node:util";
import { browser, follow, kubectl, newPage, press, sees, stepsOn, troupe, until } from "./browser";
import { lookAt } from "./look";

const options = { pictures: { type: "string" }, for: { type: "string" }, only: { type: "string" } } as const;
const { pictures, for: span = "20s", only } = parseArgs({ options }).values;
const page = await newPage();
const step = stepsOn(page, only);
const view = page.getByRole("main");
const dialog = page.getByRole("dialog");
const panel = (name: string) => page.getByRole("region", { name, exact: true });
const look = async (name: string) => pictures && lookAt(page, `${pictures}/${name}`);
const marks = (lane: string, name = /./) => page.locator(`.plot .of-${lane}`).getByRole("link", { name });
const verdict = async () => view.locator(".heading .pill", { hasText: /held|broken|undecided|abandoned/ }).innerText();
const openChaos = () => follow(page.getByRole("navigation", { name: "Views" }), "Chaos");

async function start() {
  await press(view, "Start…");
  await press(dialog, "Start");
}

await page.goto(troupe("console"));
await sees(page, "kubernetes-admin");

await step("a mistake in a scenario comes back with its line", async () => {
  await openChaos();
  await sees(panel("Runs"), "None yet");
  await sees(panel("New run"), "faults:");
  await look("chaos-new");
  await press(view, "Edit a copy");
  await page.getByLabel("Scenario in YAML").fill("faults:\n  - {do: kill-actr, every: 1s}");
  await start();
  await sees(dialog, /scenario:2: .*kill-actor/i);
  await press(dialog, "Cancel");
});

await step("actors and masters die under a web application, and the time line shows it", async () => {
  await openChaos();
  await press(view, "My application");
  await page.getByLabel("Must stay ready").fill("deployment/web");
  await page.getByLabel("Must keep answering").fill("service/web");
  await page.getByLabel("Faults for").fill(span);
  await page.getByLabel("Seed").fill("7");
  await look("chaos-short-form");
  await start();
  await marks("fault").first().waitFor();
  await marks("restart").first().waitFor();
  await sees(page.getByRole("list", { name: "Lanes" }), "service/web");
  await until(async () => (await marks("election").count()) > 1); // the first names who led before
  equal(await verdict(), "held", await view.innerText());
  await sees(panel("Invariants"), "no-lost-write");
  await sees(panel("This run"), /troupe chaos run .*--kill.*--seed 7/);
  await look("chaos");
});

await step("a zoom shows less, and a mark leads into the messages", async () => {
  const events = async () => Number(await page.getByRole("table", { name: "Events" }).getAttribute("aria-rowcount"));
  const all = await events();
  const { x, y, width } = (await page.locator(".plot").boundingBox()) ?? { x: 0, y: 0, width: 0 };
  await page.mouse.move(x + width * 0.3, y + 10);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.5, y + 10, { steps: 4 });
  await page.mouse.up();
  await until(async () => (await events()) < all);
  match(page.url(), /from=.*to=/);
  await press(view, "Whole run");
  const mark = marks("fault", /kill the actor master/).and(page.locator("[href*=messages]"));
  await mark.first().locator("rect").last().click();
  match(page.url(), /messages\?q=actor:.*&until=/);
  await sees(view, /^[\d,]+ messages?$/);
});

await step("a fault is healed, and a run is stopped", async () => {
  await openChaos();
  await sees(panel("Runs"), "held");
  await press(view, "My scenario");
  await page
    .getByLabel("Scenario in YAML")
    .fill("faults: [{do: slow-link, process: node-1, by: 1ms, at: 0s, for: 4m}]");
  await page.getByLabel("Faults for").fill("10m");
  await start();
  await marks("fault").first().waitFor();
  await sees(panel("Faults in force"), "slow-link");
  await look("chaos-running");
  await press(view, "Heal");
  await sees(panel("Faults in force"), "None.");
  await press(view, "Stop");
  equal(await verdict(), "held", await view.innerText());
  await sees(view, "It was stopped early.");
  deepEqual(kubectl("get namespaces -o name").match(/chaos.*/g), ["chaos"]);
});

if (pictures)
  await step("a broken run of the command line opens at its moment", async () => {
    kubectl("scale deployment/web --replicas=1");
    let said = "";
    try {
      troupe("chaos run --kill containers --expect deployment/web --probe service/web --for 30s --yes");
    } catch (error) {
      said = (error as { stdout: string }).stdout;
    }
    const address = /^Console: (.*)$/m.exec(said)?.[1];
    ok(address, said);
    await page.goto(address);
    equal(await verdict(), "broken");
    await page.locator(".plot .cursor").waitFor({ state: "attached" });
    await look("chaos-broken");
    await follow(view, "Messages at that moment");
    await sees(view, /^[\d,]+ messages?$/);
  });

await browser.close();
