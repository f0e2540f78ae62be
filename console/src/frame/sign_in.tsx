import { useState } from "preact/hooks";
import { Failure, token } from "../api/http";
import { signInWith } from "../api/session";
import { Button, Heading, Trouble } from "../ui/parts";

/** `refusal` is why the address's code was not taken. */
export function SignIn({ refusal }: { refusal?: Failure }) {
  const [pasted, setPasted] = useState("");
  const ended = new Failure(
    401,
    token.value.startsWith("console-") ? "Your session has ended." : "The cluster does not take this token.",
  );
  const submit = (event: Event) => {
    event.preventDefault();
    signInWith(pasted.trim());
  };
  return (
    <main class="sign-in">
      <form class="panel" onSubmit={submit}>
        <span class="brand">Troupe</span>
        <Heading title="Sign in" says="You see and do here what your own roles allow." />
        <Trouble failure={refusal ?? (token.value ? ended : undefined)} />
        <p>Run this where your kubeconfig is, and open the address that it prints:</p>
        <pre>troupe console</pre>
        <label>
          Or paste a token
          <input
            type="password"
            required
            pattern="\s*[!-~]+\s*"
            autocomplete="off"
            value={pasted}
            onInput={(e) => setPasted(e.currentTarget.value)}
          />
        </label>
        <Button type="submit" class="primary">
          Sign in
        </Button>
      </form>
    </main>
  );
}
