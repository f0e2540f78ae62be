import { useEffect, useState } from "preact/hooks";
import { connected } from "../api/http";
import { askMembers } from "../api/members";
import { signOut } from "../api/session";
import { useCell, useLoad } from "../ui/hooks";
import { Button, Confirm, Pill } from "../ui/parts";
import { useRoute } from "../ui/route";
import { switchTheme, theme } from "../ui/theme";
import { Finder } from "./finder";

export function TopBar({ user }: { user: string }) {
  const [open, setOpen] = useState<"finder" | "user">();
  const { value: masters, failure } = useLoad("members", askMembers, 2000);
  const { steps, query } = useRoute();
  const recorded = steps[0] === "messages" && !query.live;
  const reached = useCell(connected);
  const close = () => setOpen(undefined);
  useEffect(() => {
    const pressed = (key: KeyboardEvent) => {
      if (key.key !== "k" || !(key.ctrlKey || key.metaKey)) return;
      key.preventDefault();
      setOpen("finder");
    };
    addEventListener("keydown", pressed);
    return () => removeEventListener("keydown", pressed);
  }, []);
  return (
    <header>
      <a class="skip" href="#view">
        Skip to the view
      </a>
      <a class="brand" href="/console/">
        Troupe
      </a>
      <Button class="find" onClick={() => setOpen("finder")}>
        <span>Go to an object, or search messages</span>
        <kbd class="wide">Ctrl K</kbd>
      </Button>
      <span class="soft wide leader">
        {failure?.passes
          ? "no leader is known"
          : masters && (
              <>
                leader <b>{masters.leader}</b>, term {masters.term}
              </>
            )}
      </span>
      {reached ? (
        <Pill tone={recorded ? "plain" : "good"}>{recorded ? "recorded" : "live"}</Pill>
      ) : (
        <Pill tone="broken">disconnected</Pill>
      )}
      <Button class="quiet" onClick={switchTheme}>
        {useCell(theme) === "dark" ? "Light" : "Dark"}
      </Button>
      <Button class="quiet user" aria-label={`${user}: sign out`} onClick={() => setOpen("user")}>
        {user.replace("system:serviceaccount:", "")}
      </Button>
      {open === "finder" && <Finder close={close} />}
      {open === "user" && (
        <Confirm title="Sign out" verb="Sign out" act={signOut} close={close}>
          <p>
            You are signed in as <b>{user}</b>.
          </p>
        </Confirm>
      )}
    </header>
  );
}
