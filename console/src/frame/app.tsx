// Who is there, and the view that the address names.
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { Actors } from "../actors/actors";
import { connected, type Failure, token } from "../api/http";
import { discover, kindCalled, kinds } from "../api/kinds";
import { redeemCode, whoAmI } from "../api/session";
import { Chaos } from "../chaos/chaos";
import { RunPage } from "../chaos/run";
import { Cluster } from "../cluster/cluster";
import { ChainPage } from "../messages/chain";
import { Messages } from "../messages/search";
import { AllKinds, ObjectList } from "../objects/list";
import { ObjectPage } from "../objects/page";
import { useCell, useLoad } from "../ui/hooks";
import { Await, Button, Heading } from "../ui/parts";
import { useRoute } from "../ui/route";
import { Navigation } from "./navigation";
import { SignIn } from "./sign_in";
import { TopBar } from "./top_bar";

function View({ steps: [view, id, ...rest] }: { steps: string[] }) {
  const [error, again] = useErrorBoundary();
  useCell(kinds);
  if (error)
    return (
      <Heading title="This view has failed" says={String(error)}>
        <Button onClick={again}>Try again</Button>
      </Heading>
    );
  if (!view) return <Cluster />;
  if (view === "messages") return id === "chain" ? <ChainPage /> : <Messages />;
  if (view === "actors") return <Actors />;
  if (view === "chaos") return id ? <RunPage id={id} /> : <Chaos />;
  if (view !== "objects") return <Heading title="No such page" says={<a href="/console/">Go to the cluster</a>} />;
  if (!id) return <AllKinds />;
  const kind = kindCalled(id);
  if (!kind)
    return <Heading title={`The cluster serves no ${id}`} says={<a href="/console/objects">See all kinds</a>} />;
  const [namespace, name] = kind.namespaced ? rest : [undefined, rest[0]];
  return name ? <ObjectPage kind={kind} namespace={namespace} name={name} /> : <ObjectList kind={kind} />;
}

function Frame({ user }: { user: string }) {
  const { steps } = useRoute();
  const discovered = useLoad("kinds", discover, 30_000, steps[0] === "objects" && !kindCalled(steps[1] ?? ""));
  const reached = useCell(connected);
  return (
    <div class="frame">
      <TopBar user={user} />
      <Navigation />
      <main id="view" tabIndex={-1}>
        {!reached && (
          <p class="notice slow" role="alert">
            <b>Disconnected.</b> No master answers; what you see may be old. Trying again…
          </p>
        )}
        <Await on={discovered}>{() => <View key={steps.join("/")} steps={steps} />}</Await>
      </main>
    </div>
  );
}

function Identified({ refusal }: { refusal?: Failure }) {
  const user = useLoad(useCell(token), () => whoAmI(), 10_000);
  if (user.value) return <Frame user={user.value} />;
  return <Await on={user}>{() => <SignIn refusal={refusal} />}</Await>;
}

export function App() {
  const [codes, setCodes] = useState(0);
  useEffect(
    () => addEventListener("hashchange", () => location.hash.startsWith("#code=") && setCodes((n) => n + 1)),
    [],
  );
  const redeemed = useLoad(codes, async () => ({ refusal: await redeemCode() }));
  return <Await on={redeemed}>{({ refusal }) => <Identified refusal={refusal} />}</Await>;
}
