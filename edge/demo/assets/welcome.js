// The first page. Signing in is going to ?as=name.
import { $, field, submitted } from "./shared/dom.js";
import { NO_NAME, idOf } from "./shared/people.js";

/** What the pages are that are no chat. @type {Record<string, string[] | undefined>} */
const OTHERS = {
  "/game": ["Find a lobby, take a team, play.", "A small game on the server that you have just started."],
  "/desk": ["Customers wait, agents take one each.", "A support desk on the server that you have just started."],
};
const other = OTHERS[location.pathname];
if (other) [$("headline").textContent, $("lead").textContent] = other;
$("both").hidden = !!other;
for (const link of $("choices").querySelectorAll("a")) link.hash = location.hash; // such as the code of a lobby

$("sign-in").onsubmit = submitted(() => {
  const user = idOf(field("name").value);
  if (user) location.assign(`?as=${encodeURIComponent(user)}${location.hash}`);
  else $("sign-in-fault").textContent = NO_NAME;
});
