import { useEffect, useState } from "react";
import type { Message, ViewState, wire } from "../index.js";
import { useMuster } from "../react/index.js";
import { allows } from "../stores/index.js";
import { replaceable, useKit, useMe, useName } from "./context.js";
import { Button, IconButton, Placeholder } from "./controls.js";
import { Dialog } from "./dialogs.js";
import { displayText } from "./format.js";
import { ReportDialog } from "./moderation.js";
import { Avatar } from "./presence.js";

const PAGE = 50; // users; each one on screen watches a profile

export interface ReactorsDialogProps {
  message: Pick<Message, "room" | "offset">;
}

function Reactor({ message, reactor: { user, keys } }: ReactorsDialogProps & { reactor: wire.Reactor }) {
  const muster = useMuster();
  const { strings, showDialog } = useKit();
  const canReport = user !== useMe() && allows(muster.caps, "report");
  const report = (key: string) => showDialog(<ReportDialog message={message} reaction={key} reactor={user} />);
  return (
    <li className="mu-item">
      <Avatar user={user} />
      <span className="mu-stack">
        <b>{useName(user)}</b>
        <span>{keys.map(displayText).join(" ")}</span>
      </span>
      {canReport &&
        keys.map((key) => (
          <Button key={key} onClick={() => report(key)}>
            {strings.reportReaction(displayText(key))}
          </Button>
        ))}
    </li>
  );
}

/** Lists who has reacted to a message. Show it with {@link Kit#showDialog}. */
export const ReactorsDialog = replaceable<ReactorsDialogProps>("ReactorsDialog", ({ message }) => {
  const muster = useMuster();
  const { strings, showDialog } = useKit();
  const { room, offset } = message;
  const [view, setView] = useState<ViewState & { all?: wire.Reactor[] }>({ status: "loading", error: undefined });
  const [limit, setLimit] = useState(PAGE);
  useEffect(() => {
    muster.reactors({ room, offset }).then(
      (all) => setView({ all, status: "ready", error: undefined }),
      (error) => setView({ status: "failed", error }),
    );
  }, [muster, room, offset]);
  const reactors = view.all?.filter(({ user }) => !muster.isBlocked(user)) ?? [];
  return (
    <Dialog label={strings.reactions}>
      <div className="mu-form mu-reactors">
        <div className="mu-line">
          <h2 className="mu-grow">{strings.reactions}</h2>
          <IconButton icon="close" label={strings.close} onClick={() => showDialog(undefined)} />
        </div>
        <ul>
          {reactors.slice(0, limit).map((reactor) => (
            <Reactor key={reactor.user} message={message} reactor={reactor} />
          ))}
        </ul>
        {!reactors.length && <Placeholder view={view} empty={strings.noResults} />}
        {reactors.length > limit && <Button onClick={() => setLimit(limit + PAGE)}>{strings.showMore}</Button>}
      </div>
    </Dialog>
  );
});
