// A small chat. Begin here, then read list.js, thread.js and composer.js: they have nearly all the calls of the client.
import { startContacts } from "../shared/contacts.js";
import { $, dialog } from "../shared/dom.js";
import { signIn } from "../shared/session.js";
import { drawMe, startStatus } from "../shared/status.js";
import { drawComposer, startComposer } from "./composer.js";
import { drawDetails, startDetails } from "./details.js";
import { startGroups } from "./groups.js";
import { drawLists, startLists } from "./list.js";
import { drawNotifications, push, startNotifications } from "./notify.js";
import { currentPlace } from "./place.js";
import { drawThread, startThread } from "./thread.js";
import { drawTour, startTour } from "./tour.js";

const onPhone = window !== window.top || matchMedia("(pointer: coarse)").matches;
signIn({ conversations: true, push, deviceClass: onPhone ? "mobile" : "web" }, drawChat);
startStatus();
startContacts();
startGroups();
startLists();
startThread();
startComposer();
startDetails();
startNotifications();
startTour();
$("me").onclick = () => dialog("you").showModal();
window.onhashchange = ({ oldURL }) => navigate(oldURL);
if (window === window.top) navigate("");

function drawChat() {
  const place = currentPlace();
  $("chat").dataset.shows = location.hash ? "main" : "lists"; // a narrow screen has room for one
  $("thread").hidden = !place;
  $("tour").hidden = !!place;
  drawMe();
  drawLists(place);
  drawThread(place);
  drawComposer(place);
  drawDetails(place);
  drawNotifications();
  drawTour();
}

/** The focus goes where the user has gone. @param {string} oldURL */
function navigate(oldURL) {
  drawChat();
  const place = currentPlace();
  const left = [...$("chat").querySelectorAll("a")].find((link) => oldURL && link.href === oldURL);
  if (place) $(matchMedia("(pointer: coarse)").matches ? "title" : "draft").focus(); // no keyboard that nobody wants
  else (location.hash ? $("tour-title") : left)?.focus();
}
