// A causal chain in time, alone or beside another.
import { useState } from "preact/hooks";
import { type Chain, folds } from "../core/chain";
import { capital, counted, dated, span } from "../core/format";
import { Await, Button, Confirm, Empty, Heading, Pill, Toggle } from "../ui/parts";
import { adjust, go, here, useRoute } from "../ui/route";
import { Detail } from "./detail";
import { Comparison, TimeSpent } from "./profile";
import { Missing } from "./search";
import { type Telling, useTelling } from "./telling";
import { Timeline } from "./timeline";
import { deedOf } from "./writes";

function Origins({ of, label, choose }: { of: Telling; label: string; choose: (id: string) => void }) {
  if (of.origins.length < 2) return null;
  return (
    <select aria-label={label} value={of.origin?.id} onChange={(e) => choose(e.currentTarget.value)}>
      {of.origins.map((w) => (
        <option key={w.id} value={w.id}>
          {dated(w.time, Date.now())} {w.wish} by {w.user}
        </option>
      ))}
    </select>
  );
}

function Sentence({ of: { origin, story }, chain }: { of: Telling; chain: Chain }) {
  const processes = new Set(chain.messages.map((m) => m.process)).size;
  return (
    <>
      {origin && (
        <>
          <b>{origin.user}</b> {deedOf(origin)} with {origin.tool} from {origin.address} at{" "}
          {dated(origin.time, Date.now())}.{" "}
        </>
      )}
      {counted(chain.messages.length, "message")} in {counted(processes, "process", "processes")}
      {story.more && " (the trace has more)"}; the strong line is what the end waited for.
    </>
  );
}

function Tools({ of }: { of: Telling }) {
  const { query } = useRoute();
  const [asking, setAsking] = useState(false);
  const [copied, setCopied] = useState("");
  const address = location.origin + here({ from: of.origin?.id, live: false });
  const compare = async (fields: FormData) =>
    go(
      here({
        other: String(fields.get("object")),
        otherFrom: of.origins.find((w) => w !== of.origin)?.id,
        zoom: undefined,
      }),
    );
  return (
    <>
      <Origins
        of={of}
        label="Request"
        choose={(from) => go(here({ from, to: undefined, message: undefined, zoom: undefined }))}
      />
      <Toggle on={!!query.live} set={(live) => adjust({ live })}>
        Live
      </Toggle>
      <Toggle
        on={!!query.other}
        set={(on) => (on ? setAsking(true) : adjust({ other: undefined, otherFrom: undefined }))}
      >
        Compare
      </Toggle>
      <Button
        onClick={() =>
          navigator.clipboard.writeText(address).then(
            () => setCopied(address),
            () => go(address),
          )
        }
      >
        {copied === address ? "Address copied" : "Share"}
      </Button>
      {asking && (
        <Confirm title="Compare with another chain" verb="Compare" act={compare} close={() => setAsking(false)}>
          <label>
            Of this object or another, as KIND/NAMESPACE/NAME
            <input name="object" required defaultValue={of.story.object} />
          </label>
        </Confirm>
      )}
    </>
  );
}

function Told({ telling, chain }: { telling: Telling; chain: Chain }) {
  const { query } = useRoute();
  const other = useTelling({ object: query.other, from: query.otherFrom }, false);
  const second = other.value?.chain;
  const fold = folds.find((f) => f === query.fold) ?? "role";
  const [from = 0, to = 0] = query.zoom?.split("_").map(Number) ?? [];
  const whole = Math.max(chain.took, second?.took ?? 0, 0.01) * 1.002;
  const range: [number, number] = from >= 0 && to > from ? [from, to] : [0, whole];
  const wanted = query.message ?? query.id ?? "";
  const home = !chain.byId.has(wanted) && second?.byId.has(wanted) ? second : chain;
  const chosen = home.byId.get(wanted) ?? chain.path[0]?.message;
  const zoom = (a: number, b: number) => adjust({ zoom: `${Math.max(0, a).toFixed(3)}_${b.toFixed(3)}` });
  const centre = (chosen?.enqueued ?? 0) - home.start;
  const reach = Math.max(0.01, (range[1] - range[0]) / 6);
  const stretched = !query.linear && !second;
  const drawn = { stretched, fold, range, chosen, zoom, choose: (message: string) => adjust({ message }) };
  return (
    <>
      <Heading
        title={telling.title}
        marks={<Pill>took {span(chain.took)}</Pill>}
        says={<Sentence of={telling} chain={chain} />}
      >
        <Tools of={telling} />
      </Heading>
      <Missing of={telling.story.missing} />
      <section class="panel" aria-label="Timeline">
        <div class="line">
          <span class="soft">Fold by</span>
          {folds.map((f) => (
            <Toggle key={f} on={f === fold} set={() => adjust({ fold: f })}>
              {capital(f)}
            </Toggle>
          ))}
          <div class="line end">
            <span class="soft wide">{stretched && "Short steps are stretched. "}Click a message, drag to zoom.</span>
            {!second && (
              <Toggle on={!stretched} set={(linear) => adjust({ linear })}>
                True to scale
              </Toggle>
            )}
            <Button onClick={() => zoom(centre - reach, centre + reach)}>Zoom in</Button>
            <Button disabled={!query.zoom && !query.to} onClick={() => adjust({ zoom: undefined, to: undefined })}>
              Show all
            </Button>
          </div>
        </div>
        <Timeline chain={chain} person={telling.origin?.user} {...drawn} />
      </section>
      {query.other && (
        <section class="panel" aria-label="The other chain">
          <Await on={other}>
            {(told) =>
              second ? (
                <>
                  <div class="line">
                    <h2>{told.title}</h2>
                    <Pill>took {span(second.took)}</Pill>
                    <div class="end">
                      <Origins of={told} label="The other request" choose={(otherFrom) => adjust({ otherFrom })} />
                    </div>
                  </div>
                  <Timeline chain={second} person={told.origin?.user} {...drawn} />
                </>
              ) : (
                <Empty>The trace has no message of {query.other}.</Empty>
              )
            }
          </Await>
        </section>
      )}
      <div class="columns">
        {second ? <Comparison first={chain} second={second} /> : <TimeSpent chain={chain} />}
        {chosen && <Detail chain={home} message={chosen} />}
      </div>
    </>
  );
}

export function ChainPage() {
  const { query } = useRoute();
  return (
    <Await on={useTelling(query, !!query.live)}>
      {(telling) =>
        telling.chain ? (
          <Told telling={telling} chain={telling.chain} />
        ) : (
          <>
            <Heading title={telling.title} says="The trace has no such message, or none that you may see.">
              <Tools of={telling} />
            </Heading>
            <Missing of={telling.story.missing} />
          </>
        )
      }
    </Await>
  );
}
