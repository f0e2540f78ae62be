// A user's way through every view; kubectl judges what was changed. tests/e2e/console runs it.
import { equal, match, notEqual, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { browser, follow, kubectl, newPage, origin, press, sees, stepsOn, troupe, until } from "./browser";
import { lookAt } from "./look";

const { pictures, only = "" } = parseArgs({
  options: { pictures: { type: "string" }, only: { type: "string" } },
}).values;
const page = await newPage();
const step = stepsOn(page, only);
const view = page.getByRole("main");
const dialog = page.getByRole("dialog");
const panel = (name: string) => page.getByRole("region", { name });
/** Chromium breaks its requests off when a network interface comes or goes, as those of masters do. */
const visit = (path: string, by = page) =>
  until(async () => (await by.goto(`${origin}/console/${path}`)) && (await by.locator("#console > *").count()));
const look = async (name: string, at = page) => pictures && lookAt(at, `${pictures}/${name}`);
const field = (of: string, path: string) => kubectl(`get ${of} -o jsonpath={${path}}`);
const leader = (): string => JSON.parse(troupe("status -o json")).leader;
const web = "objects/deployments.apps/default/web";

async function confirm(verb: string) {
  await press(dialog, verb);
  await dialog.waitFor({ state: "detached" });
}

const address = troupe("console");
await page.goto(address);
await sees(page, "kubernetes-admin");

await step("cluster: what is wrong, and why", async () => {
  equal(page.url(), `${origin}/console/`);
  await sees(panel("Masters"), "leads");
  await sees(panel("Nodes"), "node-2");
  await sees(panel("What is wrong now"), /memory/);
  await look("cluster");
  await follow(view, "Pod shop/report");
  await sees(panel("Why"), "What would change it");
  await sees(panel("Events"), "FailedScheduling");
  await look("pod");
});

await step("chain: from kubectl apply to the container, over all processes", async () => {
  const lanes = page.getByRole("list", { name: "Lanes" });
  // A controller that works off two changes at once names one of them as its cause: then once more.
  for (let round = 1; ; round++) {
    kubectl("apply -f ../examples/ha-cluster/web.yaml");
    kubectl("rollout status deployment/web --timeout=120s");
    await visit("messages");
    await sees(view, /^[\d,]+ messages$/);
    await look("messages");
    await follow(view, "create a Deployment in default");
    await sees(view, "kubernetes-admin asked to create a Deployment in default with kubectl");
    await press(view, "Actor");
    await sees(lanes, "api/front");
    const passed = await lanes.innerText();
    if (/kubernetes-admin.*replica.*leader\/replicaset.*scheduler.*kubelet\/engine/s.test(passed)) break;
    ok(round < 5, `the chain passes ${passed}`);
    kubectl("delete deployment web --cascade=foreground");
  }
  await press(view, "Role");
  const detail = page.locator(".detail");
  await sees(detail, "POST /apis/apps/v1/namespaces/default/deployments");
  await page.getByRole("slider").press("ArrowRight");
  await sees(detail.getByRole("heading"), "client.call");
  await follow(panel("Where the"), /./);
  await look("chain");
  const circle = page.locator(".picked circle").first();
  const position = { x: Number(await circle.getAttribute("cx")), y: Number(await circle.getAttribute("cy")) };
  await page.evaluate(() => history.replaceState(null, "", location.pathname));
  await page.locator(".plot").click({ position });
  await until(() => page.url().includes("message="));
  await press(view, "Actor");
  await press(view, "Zoom in");
  await page.reload(); // the address holds the view
  await sees(lanes, /node-\d kubelet\/engine/);
  await look("chain-actors");
});

await step("search: live, recorded, wrong", async () => {
  await visit("messages?q=type:engine.start_container");
  await follow(view.getByRole("table"), "engine.start_container");
  await sees(page.locator(".detail"), "kubelet/engine");
  await visit("messages?q=since:1h");
  const rows = async () => Number(await view.getByRole("table").getAttribute("aria-rowcount"));
  const firstPage = await rows();
  await view.getByRole("table").press("End");
  await until(async () => (await rows()) > firstPage);
  await visit("messages?q=configmap/fresh&live=true");
  await sees(view, "No message that you may see matches");
  kubectl("get configmap fresh --ignore-not-found");
  await sees(view, "configmaps/default/fresh");
  await page.getByLabel("Search messages").fill("took:long");
  await press(view, "Search");
  await sees(view, "is no span of time");
});

await step("object: scale, restart, roll back, history, compare", async () => {
  await page.keyboard.press("Control+k");
  await dialog.getByRole("combobox").fill("deploy/web");
  await sees(dialog, "default/web");
  await look("finder");
  await page.keyboard.press("Enter");
  await sees(panel("Belongs together"), "Running");
  await look("deployment");
  await press(view, "Scale");
  await dialog.getByLabel("Replicas").fill("1");
  await confirm("Scale");
  equal(field("deploy/web", ".spec.replicas"), "1");
  await press(view, "Restart");
  await confirm("Restart");
  kubectl("rollout status deployment/web --timeout=120s");
  await press(view, "Roll back");
  await sees(dialog, "restartedAt");
  await look("roll-back");
  await confirm("Roll back");
  equal(field("deploy/web", ".spec.template.metadata.annotations"), "");
  await follow(view, "History");
  await sees(panel("What changed"), "spec.replicas 6 1");
  await sees(panel("Who asked"), /kubernetes-admin\s*asked to scale Deployment default\/web/);
  await look("history");
  await follow(panel("Who asked"), "create");
  await press(view, "Compare");
  await confirm("Compare");
  await sees(view, /The second took/);
  await look("compare");
  await visit("messages");
  await sees(panel("Follow a recent change"), /kubernetes-admin\s*asked to scale/);
});

await step("yaml: a dry run and its difference come before saving", async () => {
  await until(() => field("deploy/web", ".metadata.annotations").includes('revision":"3"'));
  kubectl("rollout status deployment/web --timeout=120s");
  await visit(`${web}?tab=yaml`);
  const add = async (line: string) => {
    await view.locator(".cm-line", { hasText: /^spec:$/ }).click();
    await page.keyboard.press("End");
    await page.keyboard.press("Enter");
    await page.keyboard.insertText(line);
    await press(view, "Review");
  };
  await add("minReady: 1");
  await sees(view.getByRole("alert"), "unknown field");
  await press(view, "Discard");
  await sees(view, "Type to change it");
  await add("minReadySeconds: 1");
  await sees(view.locator(".cm-changedLine"), "minReadySeconds");
  equal(field("deploy/web", ".spec.minReadySeconds"), "");
  await look("yaml");
  await press(view, "Save");
  await sees(view, /^Saved/);
  equal(field("deploy/web", ".spec.minReadySeconds"), "1");
});

await step("lists: the server's columns, live, also of a custom kind", async () => {
  await visit("objects/pods");
  await sees(view, "Pending");
  await look("pods");
  await follow(page, "All kinds");
  await sees(view, "example.org");
  await look("kinds");
  await follow(view, "Boats");
  await sees(view, "There are no Boats");
  kubectl("apply -f test/boat.yaml");
  await sees(view, "<b>Hamburg</b>");
  await follow(view, "gull");
  await press(view, "Delete");
  await confirm("Delete");
  await sees(view, "There is no such Boat now");
  equal(kubectl("get boats -o name"), "");
});

await step("logs and terminal", async () => {
  kubectl("wait -n shop pod/till --for=jsonpath={.status.containerStatuses[0].restartCount}=1 --timeout=120s");
  kubectl("wait -n shop pod/till --for=condition=Ready --timeout=120s");
  await visit("objects/pods/shop/till?tab=terminal");
  await press(view, "Open a shell");
  await sees(view, "/ #");
  await page.keyboard.insertText("ls /; echo sum $((6*7)) | tee /proc/1/fd/1");
  await page.keyboard.press("Enter");
  await sees(view, "sum 42");
  await look("terminal");
  await follow(view, "Logs");
  await sees(view, "sum 42");
  kubectl("exec -n shop till -- dd if=/etc/group of=/proc/1/fd/1");
  await sees(view, "nogroup");
  await look("logs");
  await page.getByLabel("Search the log").fill("<B>");
  await sees(view, /^1 line$/);
  await sees(view, "<b>open</b>");
  await visit("objects/pods/shop/till?tab=logs&previous=true");
  await sees(view, "the first run ends");
});

await step("actors and the debugger", async () => {
  await visit("actors");
  await sees(panel("Raft"), "leads");
  await sees(view, "node-2");
  await look("actors");
  await page.getByLabel("Filter actors").fill("leader/deployment");
  await follow(view, /^deployment$/);
  await page.getByLabel("Filter actors").fill("");
  const tools = panel("Debugger");
  await press(tools, "Pause");
  await press(tools, "Hold for 2 min");
  kubectl("create deployment held --image=hello:1 --replicas=0");
  const held = tools
    .getByRole("listitem")
    .filter({ has: page.locator("summary", { hasText: "Deployment/default/held" }) });
  await press(held, "Duplicate");
  await held.nth(1).waitFor();
  await look("debugger");
  await press(held, "Drop");
  await held.nth(1).waitFor({ state: "detached" });
  equal(kubectl("get rs -l app=held -o name"), "");
  await press(held, "Let in");
  await held.waitFor({ state: "detached" });
  await press(tools, "Resume");
  await until(() => kubectl("get rs -l app=held -o name"));
  await sees(tools, "A pause ends by itself");
  await press(tools, "Rule");
  await dialog.getByLabel("About the object").fill("nothing-of-this-name");
  await confirm("Set the rule");
  await press(tools, "End all");
  await press(tools, "Inject");
  await confirm("Inject");
  await press(tools, "Kill");
  await confirm("Kill");
  await sees(panel("Restarts"), "kill");
  await press(tools, "Record");
  await dialog.getByLabel("For how long").fill("1s");
  const [file] = await Promise.all([page.waitForEvent("download"), confirm("Record")]);
  match(readFileSync(await file.path(), "utf8"), /leader\/deployment/);
});

await step("rights: a code works once, and a token shows what its roles allow", async () => {
  const guest = await newPage();
  await guest.goto(address);
  await sees(guest, "The code was used or has expired");
  await look("sign-in", guest);
  await guest.getByLabel("token").fill(kubectl("create token -n shop clerk"));
  await press(guest, "Sign in");
  await sees(guest, "Refused.");
  await look("refused", guest);
  await visit("objects/pods?namespace=shop", guest);
  await follow(guest, "till");
  await press(guest, "Delete");
  await press(guest.getByRole("dialog"), "Delete");
  await sees(guest, /clerk" cannot delete/);
  await guest.context().close();
});

await step("the leader dies: session, lists and chains go on", async () => {
  await visit("objects/configmaps?namespace=shop");
  await sees(view, "kube-root-ca.crt");
  const dead = leader();
  troupe(`kill ${dead} --stay-down`);
  await until(() => kubectl("label -n shop configmap kube-root-ca.crt after=kill --overwrite"));
  await page.getByLabel("Filter").fill("after=kill");
  await sees(view, "kube-root-ca.crt");
  await follow(page, "Cluster");
  await sees(panel("What is wrong now"), `Master ${dead}`);
  notEqual(leader(), dead);
  kubectl("create deployment later --image=hello:1");
  kubectl("rollout status deployment/later --timeout=120s");
  await visit("messages/chain?object=deployment/later");
  await sees(page.getByRole("list", { name: "Lanes" }), "Controllers");
});

await step("disconnected, back, signed out", async () => {
  await visit("");
  await sees(panel("Nodes"), "node-1");
  await sees(panel("What is wrong now"), /memory/);
  await page.context().setOffline(true);
  await sees(view, "Disconnected.");
  await look("disconnected");
  await page.context().setOffline(false);
  await sees(page, /^live$/);
  const sessions = () => kubectl("get secrets -n kube-system -o name").split("console-session-").length;
  const before = sessions();
  await press(page, "kubernetes-admin: sign out");
  await confirm("Sign out");
  await sees(page, "Or paste a token");
  ok(sessions() < before);
});

await browser.close();
