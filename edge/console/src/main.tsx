import { render } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { ActionsPage } from "./actions";
import { Api } from "./api";
import { ClusterPage, useCluster } from "./cluster";
import { Confirm } from "./confirm";
import { FindPage } from "./find";
import { type Desk, DeskContext, type Question, useDesk } from "./live";
import { submitted } from "./parts";
import { PoolsPage } from "./pools";
import { ReportsPage } from "./reports";
import { RoomPage } from "./room";
import { RoomsPage } from "./rooms";
import { type SignedIn, SignIn, useStored } from "./signin";
import { UsagePage } from "./usage";
import { UserPage } from "./user";

/** The URL holds the current view, so that it can be shared: #user?id=ann&app=shop. */
interface Route {
  page: string;
  id: string;
  app: string;
}

function address({ page, ...rest }: Route): string {
  const query = new URLSearchParams(Object.entries(rest).filter(([, value]) => value)).toString();
  return `#${page}${query && "?"}${query}`;
}

function useRoute(): Route {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  const [page = "", query] = hash.slice(1).split("?");
  const given = new URLSearchParams(query);
  return { page, id: given.get("id") ?? "", app: given.get("app") ?? "" };
}

/** Follows the system's theme until the user chooses one. */
function useTheme() {
  const [chosen, choose] = useStored<string>("localStorage", "muster.console.theme");
  useLayoutEffect(() => {
    document.documentElement.style.colorScheme = chosen ?? "";
  }, [chosen]);
  const dark = chosen ? chosen === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  return { dark, toggle: () => choose(dark ? "light" : "dark") };
}

const pageNames: Record<string, string> = {
  cluster: "Cluster",
  usage: "Disk usage",
  find: "Online users",
  rooms: "Rooms",
  reports: "Reports",
  pools: "Matchmaking",
  actions: "Action log",
};

/** The pages that need a key that is not bound to an app, with their names in the navigation. */
const operatorPages = { cluster: "Cluster", usage: "Disk" };

const focusTitle = () => document.querySelector("h1")?.focus();

function Console() {
  const [as, setAs] = useStored<SignedIn>("sessionStorage", "muster.console.key");
  const [why, setWhy] = useState("");
  const theme = useTheme();
  const signOut = (reason: string) => {
    setWhy(reason);
    setAs(null);
  };
  return as ? <Frame as={as} signOut={signOut} theme={theme} /> : <SignIn why={why} signedIn={setAs} />;
}

function Frame(props: { as: SignedIn; signOut(why: string): void; theme: ReturnType<typeof useTheme> }) {
  const { secret, key } = props.as;
  const route = useRoute();
  const page = key.app && route.page in operatorPages ? "find" : route.page || (key.app ? "find" : "cluster");
  const app = route.app || key.app || "default";
  const api = useMemo(
    () => new Api(secret, app, () => props.signOut("Your API key is no longer valid. Sign in again.")),
    [secret, app],
  );
  const [question, confirm] = useState<Question>();
  const [done, setDone] = useState(0);
  const [said, say] = useState("");
  const link = (page: string, id = "", inApp = route.app) => address({ page, id, app: key.app ? "" : inApp });
  const desk: Desk = { api, key, app, link, confirm, done };
  const shown = address({ page, id: route.id, app });
  useLayoutEffect(() => {
    document.title = `${route.id || (pageNames[page] ?? pageNames.find)} · Muster console`;
    say("");
    focusTitle();
  }, [shown]);

  const closed = (wasDone: boolean) => {
    confirm(undefined);
    if (!wasDone) return;
    say(`Done: ${question?.verb.toLowerCase()} ${question?.target}.`);
    setDone(done + 1);
    focusTitle(); // the action may remove its own button
  };
  return (
    <DeskContext.Provider value={desk}>
      <header class="bar">
        <Navigation page={page} />
        <Search app={route.app} />
        <div class="row account">
          <span class="dim">{key.name}</span>
          <button type="button" id="theme" title="Switch theme" onClick={props.theme.toggle}>
            {props.theme.dark ? "Light" : "Dark"}
          </button>
          <button type="button" id="sign-out" onClick={() => props.signOut("")}>
            Sign out
          </button>
        </div>
      </header>
      <main class="stack">
        <p class="said" role="status">
          {said}
        </p>
        <Page key="page" shown={shown} page={page} id={route.id} />
      </main>
      {question && <Confirm question={question} closed={closed} />}
    </DeskContext.Provider>
  );
}

function Page({ shown, page, id }: { shown: string; page: string; id: string }) {
  const cluster = useCluster();
  if (page === "cluster") return <ClusterPage live={cluster} />;
  if (page === "usage") return <UsagePage key={shown} app={id} />;
  if (page === "rooms") return <RoomsPage key={shown} member={id} />;
  if (page === "reports") return <ReportsPage key={shown} />;
  if (page === "pools") return <PoolsPage key={shown} />;
  if (page === "actions") return <ActionsPage key={shown} />;
  if (page === "user" && id) return <UserPage key={shown} user={id} />;
  if (page === "room" && id) return <RoomPage key={shown} id={id} />;
  return <FindPage key={shown} query={id} />;
}

function Navigation({ page }: { page: string }) {
  const { key, link } = useDesk();
  const pages = {
    ...(!key.app && operatorPages),
    find: "Users",
    rooms: "Rooms",
    reports: "Reports",
    pools: "Pools",
    actions: "Action log",
  };
  return (
    <nav class="row">
      <span class="brand">
        <img src="logo.svg" alt="" /> <span>Muster</span>
      </span>
      {Object.entries(pages).map(([to, name]) => (
        <a key={to} href={link(to)} aria-current={to === page ? "page" : undefined}>
          {name}
        </a>
      ))}
    </nav>
  );
}

function Search({ app }: { app: string }) {
  const { key } = useDesk();
  const find = (event: Event) => {
    location.hash = address({ page: "find", id: submitted(event, "id"), app: submitted(event, "app") });
  };
  return (
    <search>
      <form class="row" onSubmit={find}>
        <input
          name="id"
          dir="auto"
          aria-label="User, room or lobby ID"
          placeholder="User, room or lobby ID"
          maxLength={128}
        />
        <input
          key={app}
          name="app"
          aria-label="App"
          placeholder={`app: ${key.app ?? "default"}`}
          defaultValue={key.app ? "" : app}
          disabled={!!key.app}
        />
        <button type="submit">Search</button>
      </form>
    </search>
  );
}

render(<Console />, document.getElementById("app") as HTMLElement);
