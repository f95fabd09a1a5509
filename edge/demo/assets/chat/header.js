// Adds ways to clear, remove or report a conversation to its menu, and a hint to its settings.
/** @import { ChatSettingsDialogProps, HeaderProps } from "/v1/ui/chat.js" */
import { ChatSettingsDialog, Header, ReportDialog, createElement as h } from "/v1/ui/chat.js";
import { useConversations, useKit, useMuster, useRoomId } from "/v1/ui/chat.js";

/** @param {HeaderProps} props */
export function DemoHeader(props) {
  const muster = useMuster();
  const { showDialog } = useKit();
  const id = useRoomId(props.room);
  const conversation = useConversations().find(({ room }) => room === id);
  if (!conversation) return h(Header, props);
  const { room, user } = conversation;
  const menu = [
    {
      label: "Clear history",
      confirm: "Remove the messages from your devices? Everyone else keeps them.",
      run: () => muster.clearHistory(room),
    },
    user // the conversation returns with its next message
      ? { label: "Remove from list", run: () => muster.commands.roomQuit({ room }).then(props.onBack) }
      : { label: "Report group", run: () => showDialog(h(ReportDialog, { room })) },
  ];
  return h(Header, { ...props, menu });
}

/** @param {ChatSettingsDialogProps} props */
export function DemoChatSettingsDialog(props) {
  const command = h("code", null, `muster export chat.jsonl --room ${props.room}`);
  return h(ChatSettingsDialog, props, h("small", null, "To export this chat, run ", command));
}
