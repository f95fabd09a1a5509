// Adds a moderator's removal of a user's messages to a message's menu.
/** @import { Message } from "/v1/ui/muster.js" */
import { MessageActions, createElement as h, permissionsStore, useMuster, useName, useStoreOf } from "/v1/ui/chat.js";
import { me } from "../shared/identity.js";

/** @param {{ message: Message }} props */
export function DemoMessageActions({ message }) {
  const muster = useMuster();
  const { room, from } = message;
  const can = useStoreOf(permissionsStore, room || undefined);
  const name = useName(from);
  const menu = [
    !!from && from !== me && can.deleteAny && {
      label: `Delete all from ${name}`,
      confirm: `Delete every message from ${name} in this group, for everyone?`,
      run: () => muster.deleteAllFrom(room, from),
    },
  ];
  return h(MessageActions, { message, menu });
}
