// Choosing a run, and confirming it.
import { useState } from "preact/hooks";
import { askScenarios, type Scenario, startRun } from "../api/chaos";
import { Cell } from "../core/cell";
import { useCell, useLoad } from "../ui/hooks";
import { Await, Button, Confirm, Panel, Toggle } from "../ui/parts";
import { go } from "../ui/route";

const forms = { name: "Built in", short: "My application", text: "My scenario" };
const victims = ["actors", "masters", "nodes", "pods", "containers"];

/** Outlives the view, so that a run can be changed and started again. */
const draft = new Cell({
  form: "name",
  name: "",
  text: "",
  kill: ["actors", "masters"],
  probes: "",
  expect: "",
  namespace: "",
  for: "",
  seed: "",
  majority: false,
});
type Draft = typeof draft.value;
const change = (some: Partial<Draft>) => draft.set({ ...draft.value, ...some });

function wishOf(d: Draft, chosen?: Scenario): object {
  const given = (text: string) => text.trim() || undefined;
  const words = (text: string) => text.split(/\s+/).filter(Boolean);
  const what = {
    name: { scenario: chosen?.name },
    text: { text: d.text },
    short: { kill: d.kill, probes: words(d.probes), expect: words(d.expect), namespace: given(d.namespace) },
  }[d.form];
  return { ...what, for: given(d.for), seed: given(d.seed), majority: d.majority };
}

type Typed = "probes" | "expect" | "namespace" | "for" | "seed";
const Field = ({ of, label, hint }: { of: Typed; label: string; hint: string }) => (
  <label>
    {label}
    <input value={useCell(draft)[of]} placeholder={hint} onInput={(e) => change({ [of]: e.currentTarget.value })} />
  </label>
);

const Tick = ({ on, set, children }: { on: boolean; set: (on: boolean) => void; children: string }) => (
  <label class="tick">
    <input type="checkbox" checked={on} onChange={(e) => set(e.currentTarget.checked)} />
    {children}
  </label>
);

const BuiltIn = ({ all, chosen }: { all: Scenario[]; chosen?: Scenario }) => (
  <div class="line">
    <select aria-label="Scenario" value={chosen?.name} onChange={(e) => change({ name: e.currentTarget.value })}>
      {all.map(({ name }) => (
        <option key={name}>{name}</option>
      ))}
    </select>
    <span class="soft grow">{chosen?.about}</span>
    <Button onClick={() => change({ form: "text", text: chosen?.text })}>Edit a copy</Button>
  </div>
);

const ShortForm = ({ kill }: Draft) => (
  <>
    <fieldset class="line">
      <legend>Kill</legend>
      {victims.map((name) => (
        <Tick
          key={name}
          on={kill.includes(name)}
          set={(on) => change({ kill: victims.filter((v) => (v === name ? on : kill.includes(v))) })}
        >
          {name}
        </Tick>
      ))}
    </fieldset>
    <div class="fields">
      <Field of="expect" label="Must stay ready" hint="deployment/web" />
      <Field of="probes" label="Must keep answering" hint="service/web or a URL" />
      <Field of="namespace" label="Namespace" hint="default" />
    </div>
  </>
);

export function NewRun() {
  const now = useCell(draft);
  const scenarios = useLoad("scenarios", askScenarios);
  const [asking, setAsking] = useState(false);
  const named = (name: string) => scenarios.value?.find((s) => s.name === name);
  const chosen = named(now.name) ?? named("mixed") ?? scenarios.value?.[0];
  const builtIn = now.form === "name" ? chosen : undefined;
  const what = { name: `The scenario ${chosen?.name}`, text: "Your scenario" }[now.form];
  const tools = Object.entries(forms).map(([form, title]) => (
    <Toggle key={form} on={now.form === form} set={() => change({ form })}>
      {title}
    </Toggle>
  ));
  return (
    <Panel title="New run" kind="new-run" tools={tools}>
      {now.form === "name" && <Await on={scenarios}>{(all) => <BuiltIn all={all} chosen={chosen} />}</Await>}
      {now.form === "short" && <ShortForm {...now} />}
      {now.form === "text" && (
        <textarea
          aria-label="Scenario in YAML"
          placeholder="A scenario in YAML. To begin from a built-in one, choose it and edit a copy."
          rows={14}
          spellcheck={false}
          value={now.text}
          onInput={(e) => change({ text: e.currentTarget.value })}
        />
      )}
      <div class="fields">
        <Field of="for" label="Faults for" hint={builtIn?.for ?? "30s, 10m"} />
        <Field of="seed" label="Seed" hint="a random one" />
      </div>
      <div class="line">
        <Tick on={now.majority} set={(majority) => change({ majority })}>
          {`May take a majority of the masters${builtIn?.majority ? " (this scenario needs it)" : ""}`}
        </Tick>
        <Button class="primary end" disabled={now.form === "name" && !chosen} onClick={() => setAsking(true)}>
          Start…
        </Button>
      </div>
      {builtIn && <pre>{builtIn.text.trim()}</pre>}
      {asking && (
        <Confirm
          title="Break this cluster on purpose?"
          verb="Start"
          danger
          close={() => setAsking(false)}
          act={async () => go(`/console/chaos/${(await startRun(wishOf(now, chosen))).id}`)}
        >
          <p>
            {what ? `${what} does real faults` : `This kills real ${now.kill.join(", ")}`} in the cluster at{" "}
            <b>{location.host}</b>, with your rights. Applications that run here may fail meanwhile.
          </p>
          <p class={now.majority ? "notice slow" : "soft"}>
            {now.majority ? "The API may be down while a majority is gone." : "A majority of the masters stays up."} The
            master that hosts the run is spared, and every fault ends by itself.
          </p>
        </Confirm>
      )}
    </Panel>
  );
}
