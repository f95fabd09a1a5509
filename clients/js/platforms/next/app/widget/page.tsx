import { createElement } from "react";

export default function Page() {
  return (
    <>
      <script type="module" async src={`http://${process.env.NEXT_PUBLIC_MUSTER_HOST}/v1/ui/chat.js`} />
      {createElement("muster-chat", { "token-url": "/token", floating: "" })}
    </>
  );
}
