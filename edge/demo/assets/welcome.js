// The first page. Signing in is going to ?as=name.
import { $, field, submitted } from "./shared/dom.js";
import { NO_NAME, idOf } from "./shared/people.js";

$("sign-in").onsubmit = submitted(() => {
  const user = idOf(field("name").value);
  if (user) location.assign(`?as=${encodeURIComponent(user)}`);
  else $("sign-in-fault").textContent = NO_NAME;
});
