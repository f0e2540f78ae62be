// Pause, step, meddle with messages, record, kill. Every call is audited, so an actor that is left alone is not polled.
import { useState } from "preact/hooks";
import { type Debugged, debug, type Held } from "../api/actors";
import { pause, type Query, withQuery } from "../api/http";
import type { Actor } from "../core/actors";
import { capital, counted, span } from "../core/format";
import { chainPage } from "../messages/writes";
import { useAction, useLoad } from "../ui/hooks";
import { Await, Button, Confirm, download, Panel, Trouble } from "../ui/parts";

interface Asking {
  name: string;
  state: Debugged;
  close: () => void;
}
const meddlings = ["drop", "delay", "duplicate"];
const delay = "5s";
const seconds = (ms: number) => `${Math.ceil(ms / 1000)} s`;

function Inject({ name, state, close }: Asking) {
  const [type, setType] = useState(Object.keys(state.injectable)[0] ?? "");
  return (
    <Confirm
      title={`Send a message to ${name}`}
      verb="Inject"
      close={close}
      act={(fields) => debug(name, "inject", { type }, String(fields.get("body")))}
    >
      <label>
        Type
        <select value={type} onChange={(e) => setType(e.currentTarget.value)}>
          {Object.keys(state.injectable).map((t) => (
            <option key={t}>{t}</option>
          ))}
        </select>
      </label>
      <label>
        Content, as JSON
        <textarea key={type} name="body" rows={10} defaultValue={JSON.stringify(state.injectable[type], null, 2)} />
      </label>
    </Confirm>
  );
}

function Rule({ name, close }: Asking) {
  const act = (fields: FormData) => {
    const { verb = "", ...query } = Object.fromEntries(fields) as Record<string, string>;
    return debug(name, verb, { ...query, by: verb === "delay" && query.by });
  };
  return (
    <Confirm title={`A rule for what comes to ${name}`} verb="Set the rule" close={close} act={act}>
      <div class="fields">
        <label>
          Do
          <select name="verb">
            {meddlings.map((verb) => (
              <option key={verb}>{verb}</option>
            ))}
          </select>
        </label>
        <label>
          Length of a delay
          <input name="by" defaultValue={delay} />
        </label>
        <label>
          Of the type
          <input name="type" placeholder="any" />
        </label>
        <label>
          About the object
          <input name="object" placeholder="any" />
        </label>
        <label>
          How many
          <input name="count" type="number" min={1} defaultValue="1" />
        </label>
        <label>
          At most for
          <input name="for" defaultValue="30s" />
        </label>
      </div>
    </Confirm>
  );
}

function Recording({ name, close }: Asking) {
  const act = async (fields: FormData) => {
    const { recording: id } = await debug<{ recording: number }>(name, "record", { for: String(fields.get("for")) });
    const texts = [];
    for (let part = { text: "", next: 0, ended: "" }; !part.ended; ) {
      if (!part.text) await pause(500);
      part = await debug<typeof part>(name, "recording", { id, from: part.next });
      texts.push(part.text);
    }
    download(`${name.replaceAll("/", "-")}.recording`, texts);
  };
  return (
    <Confirm title={`Record ${name}`} verb="Record" close={close} act={act}>
      <p>
        You get a file with its whole messages, for <code>troupe replay</code>. A controller is restarted first.
      </p>
      <label>
        For how long
        <input name="for" defaultValue="10s" />
      </label>
    </Confirm>
  );
}

const Kill = ({ name, close }: Asking) => (
  <Confirm title={`Kill ${name}`} verb="Kill" danger close={close} act={() => debug(name, "kill")}>
    <p>
      {name.endsWith("/replica")
        ? "Its whole process ends with it."
        : "What waits for it is lost. Its supervisor acts as after any other death."}
    </p>
  </Confirm>
);
const dialogs = { Rule, Inject, Record: Recording, Kill };

function Waiting({ of: m, order }: { of: Held; order: (verb: string, query: Query) => void }) {
  return (
    <li>
      <details>
        <summary>
          <code>
            {m.type} {m.object}
          </code>
        </summary>
        <pre>{m.content === null ? "Its content cannot be shown." : JSON.stringify(m.content, null, 2)}</pre>
        {m.cause !== "0" && <a href={withQuery(chainPage, { id: m.cause })}>What led to it</a>}
      </details>
      <div class="line">
        <span class="soft">
          {m.sender && `from ${m.sender}, `}
          {m.due_in_ms ? `due in ${seconds(m.due_in_ms)}` : `${span(m.waited_ms)} ago`}
        </span>
        <div class="line end">
          {["step", ...meddlings].map((verb) => (
            <Button
              key={verb}
              class="small"
              onClick={() => order(verb, { message: m.id, by: verb === "delay" && delay })}
            >
              {verb === "step" ? "Let in" : capital(verb)}
            </Button>
          ))}
        </div>
      </div>
    </li>
  );
}

export function Debugger({ name, actor }: { name: string; actor?: Actor }) {
  const [orders, setOrders] = useState(0);
  const [asking, setAsking] = useState<keyof typeof dialogs>();
  const { failure, run } = useAction();
  const touched = actor && (actor.state === "paused" || actor.rules > 0 || actor.waiting > 0);
  const shown = useLoad(name, () => debug(name, "show"), touched ? 1000 : 60_000, `${orders} ${actor?.restarts}`);
  const changed = () => {
    setAsking(undefined);
    setOrders((n) => n + 1);
  };
  const order = (verb: string, query?: Query) =>
    run(() => debug(name, verb, query).then(() => setOrders((n) => n + 1)));
  const opens = (dialog: keyof typeof dialogs) => <Button onClick={() => setAsking(dialog)}>{dialog}</Button>;
  const Ask = asking && dialogs[asking];
  return (
    <Panel title="Debugger">
      <Await on={shown}>
        {(state) => (
          <>
            <div class="line">
              {!actor?.kill_only && (
                <>
                  <Button class="primary" onClick={() => order(state.paused ? "resume" : "pause")}>
                    {state.paused ? "Resume" : "Pause"}
                  </Button>
                  <Button disabled={!state.paused || !state.held} onClick={() => order("step")}>
                    Step
                  </Button>
                  {opens("Rule")}
                  {Object.keys(state.injectable).length > 0 && opens("Inject")}
                  {opens("Record")}
                </>
              )}
              {opens("Kill")}
            </div>
            <Trouble failure={failure} />
            {state.paused ? (
              <p class="line soft">
                {counted(state.held, "message waits", "messages wait")}. It goes on by itself in{" "}
                {seconds(state.ends_in_ms)}.
                <Button class="small end" onClick={() => order("pause", { for: "2m" })}>
                  Hold for 2 min
                </Button>
              </p>
            ) : (
              <p class="soft">
                {actor?.kill_only
                  ? "The cluster's safety rests on this actor: it can only be killed."
                  : "A pause ends by itself after 30 s. What you do here is audited."}
              </p>
            )}
            {state.rules.map((r) => (
              <p class="line notice slow">
                {capital(r.do)}s {counted(r.left, "more message")} {r.type} {r.object} within {seconds(r.ends_in_ms)}
                <Button class="small end" onClick={() => order("resume")}>
                  End all
                </Button>
              </p>
            ))}
            {state.waiting.length > 0 && (
              <ul class="ruled held" aria-label="Waiting messages">
                {state.waiting.map((m) => (
                  <Waiting key={m.id} of={m} order={order} />
                ))}
              </ul>
            )}
            {Ask && <Ask name={name} state={state} close={changed} />}
          </>
        )}
      </Await>
    </Panel>
  );
}
